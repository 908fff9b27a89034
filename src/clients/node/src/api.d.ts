/// <reference lib="esnext.disposable" />

export interface ClientOptions {
  /** The bearer token, or a function that returns the current one. Defaults to `$FLOM_TOKEN`. */
  token?: string | (() => string | Promise<string>);
  /** A PEM file with the certificate authorities to trust. Defaults to `$FLOM_CA_FILE`. */
  caFile?: string;
  /**
   * The time after which the server frees the locks of a client that has fallen silent. By default that is 30 seconds.
   * A scheduled job and the locks that it takes have 2 minutes, unless its period is shorter than 5 minutes.
   */
  ttlMs?: number;
  /**
   * The time for which a request is repeated if no server answers. By default that is 10 seconds, and a request that
   * may wait for its lock also waits for a server, for at most 6 minutes.
   */
  timeoutMs?: number;
  /** How others see this client. Defaults to `user@host program[pid]`. */
  name?: string;
  /**
   * How long the work needs to stop after an operator has revoked or taken over its lock. The next holder waits for the
   * release, but at most for this time and a margin of 2 seconds. Defaults to 5,000. With 0, it starts at once.
   */
  stopTimeMs?: number;
  /**
   * Whether the server frees the locks a second after this process has ended, instead of when the lease expires. The
   * default is false. Turn it on only if no child process or database statement can outlive the process, and no proxy
   * preserves the client's address and port.
   */
  crashDetection?: boolean;
  /**
   * How many calls may wait for a server once an outage is older than their wait time. Further calls reject with an
   * `UnavailableError`. Calls that search for more than 30 seconds are exempt. By default there is no limit.
   */
  maxOutageWaiters?: number;
}

export interface LockOptions {
  /** How long to wait for the lock: 0 does not wait. Defaults to `Infinity`. */
  waitMs?: number;
  /** The longest time for which the lock is held. After it, the lock is lost. */
  holdMs?: number;
  /** The shortest time, from the grant, for which others cannot get the lock, even if it is released. */
  keepMs?: number;
  /** Shared holders run at the same time, and exclude only those that are not shared. For plain locks only. */
  shared?: boolean;
  /** 0 (the default) to 9. Waiters with a higher priority get the lock first. */
  priority?: number;
  /** What the lock is for, as operators and other clients see it. */
  reason?: string;
  /**
   * How long a deadlock must last before it is a {@link DeadlockError}. Defaults to 10 seconds. Raise it if a callback
   * that holds a lock awaits this request for longer, but stops by itself, as in a `Promise.race`.
   */
  deadlockAfterMs?: number;
  /** Withdraws the request while it waits. As in the Web Locks API, it has no effect after the grant. */
  signal?: AbortSignal;
}

export interface JobOptions extends Pick<LockOptions, 'holdMs' | 'reason'> {
  /** The time zone of the scheduler, such as `Europe/Rome`. Defaults to that of this process. */
  timezone?: string;
  /** Identifies the run instead of the period, which may then be null. */
  runId?: string;
  /** How many failed or lost attempts at the run may precede that of this call: 0 (the default) to 100. */
  retries?: number;
  /** The time from a success until the job is overdue. By default, the period decides. */
  overdueAfterMs?: number;
  /**
   * How long a due run waits for its lock before that is a {@link LockBusyError}. Defaults to 60 seconds. If it is
   * given, a call also waits for a run that is under way, and acts on its outcome.
   */
  waitMs?: number;
  /**
   * Receives the errors that are neither the work's own nor a mistake in the settings. If it throws, the call rejects.
   * By default, a call with a `runId` rejects. Any other call warns, and makes the exit status of the process 1.
   */
  onError?: (error: FlomdError) => unknown;
  /**
   * Ends the waits, but never the work: a callback that returns has succeeded. If the abort keeps the work from
   * starting, or the work throws it, `onError` receives the reason `aborted`. Only a call with a `runId` rejects
   * by default.
   */
  signal?: AbortSignal;
}

/** `quantity` permits (1 by default) of a semaphore. All its clients must name the same `permits`. */
export interface Semaphore {
  semaphore: string;
  permits: number;
  quantity?: number;
}

/**
 * Any `quantity` free elements (1 by default) of a pool, or the given `element`. Elements consist of letters and
 * digits. All clients of a pool must list the same ones in the same order.
 */
export interface Pool {
  pool: readonly string[];
  quantity?: number;
  element?: string;
}

/** Any text is one lock. Several texts are acquired together or not at all. */
export type Resource = string | readonly string[] | Semaphore | Pool;

/** A lock that this process holds. It is renewed until it is released. Its members may be destructured. */
export interface HeldLock {
  /** The fencing token, which is greater than those of all earlier holders. */
  readonly token: bigint;
  /** The granted elements of a pool; empty for other locks. */
  readonly elements: readonly string[];
  /**
   * Aborts with a {@link LockLostError} when the lock is lost. `aborted` and `throwIfAborted()` read the clocks, so
   * they are also correct in code that blocks the event loop.
   */
  readonly signal: AbortSignal;
  /** Releases the lock. Rejects with a {@link LockLostError} if it was lost. Does nothing when it is called again. */
  readonly release: () => Promise<void>;
  /** Makes a lock with `holdMs` last for at least this time from now. Resolves when a server has confirmed that. */
  readonly extend: (holdMs: number) => Promise<void>;
  /** Releases the lock at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A client of a flomd server or cluster. It needs no closing. */
export class Client {
  /** @param url one URL, or several as an array or separated by commas; defaults to `$FLOM_URL`, then to this host */
  constructor(url?: string | readonly string[], options?: ClientOptions);

  /**
   * Runs the callback while the lock is held, and returns its result. Locks are not reentrant.
   *
   * Rejects like {@link acquire}, or with a {@link LockLostError} if the lock was lost before the callback ended.
   */
  withLock<T>(resource: Resource, callback: (lock: HeldLock) => T | PromiseLike<T>): Promise<T>;
  withLock<T>(resource: Resource, options: LockOptions, callback: (lock: HeldLock) => T | PromiseLike<T>): Promise<T>;

  /**
   * Runs the work once in each period, however many processes call this, and returns its result. Resolves to undefined
   * if the run has succeeded or is under way. With `runId`, with `waitMs`, or with an expression and retries, it awaits
   * the outcome of a run that is under way instead. Needs flomd 1.3.0.
   *
   * An error of the work is a failure, and rejects the call. So does a mistake in the settings, such as a misspelt
   * period or a refused token. Other errors of flomd go to {@link JobOptions.onError}.
   *
   * @param name the name of the job and of its lock
   * @param period a cron expression such as `0 3 * * 1-5`, or a period such as `day` or `15m`
   */
  oncePer<T>(name: string, period: string, work: (lock: HeldLock) => T | PromiseLike<T>): Promise<T | undefined>;
  oncePer<T>(
    name: string,
    period: string | null,
    options: JobOptions,
    work: (lock: HeldLock) => T | PromiseLike<T>,
  ): Promise<T | undefined>;

  /**
   * Waits for the lock. The caller must release the result.
   *
   * Rejects with a {@link LockBusyError}, {@link UnavailableError} or {@link RefusedError}, or with the reason of
   * `options.signal`.
   */
  acquire(resource: Resource, options?: LockOptions): Promise<HeldLock>;

  /** Returns a client whose lock would block this one now, if there is one. */
  holder(resource: Resource, options?: { shared?: boolean }): Promise<Holder | undefined>;
}

/** A client whose lock blocks a request. */
export interface Holder {
  resource: string;
  client: string;
  reason?: string;
}

/** The base class of all errors of this library. */
export class FlomdError extends Error {
  constructor(message: string);
  /** The server's problem type, such as `denied`, if the server reported the error. */
  readonly type: string | undefined;
  /** A word for programs, such as `timed-out` or `revoked`, if there is one. */
  readonly reason: string | undefined;
  /** The server's explanation, if there is one. */
  readonly detail: string | undefined;
  /** The HTTP parameter that the server rejected, if there is one. */
  readonly parameter: string | undefined;
}

/** The lock was not granted within the time limit, or the server removed the request from the queue. */
export class LockBusyError extends FlomdError {
  /** A client that holds the lock; undefined if only earlier waiters blocked the request. */
  readonly holder: Holder | undefined;
}

/** The request would wait forever, because of a lock whose callback awaits it. */
export class DeadlockError extends LockBusyError {}

/** The lock ended before it was released, so another client may have it. */
export class LockLostError extends FlomdError {}

/** The run of a scheduled job has failed and may not be repeated, or an earlier run has not ended. */
export class JobFailedError extends FlomdError {}

/** The request cannot succeed as it is: a parameter, the token, a certificate or the server's release is wrong. */
export class RefusedError extends FlomdError {}

/** No server answered in time. */
export class UnavailableError extends FlomdError {}
