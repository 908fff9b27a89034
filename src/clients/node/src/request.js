'use strict';

const { clearTimeout, setTimeout } = require('./builtins.js').timers;
const { DeadlockError, LockBusyError, LockLostError, RefusedError, UnavailableError, quote } = require('./errors.js');
const { Claim } = require('./lease.js');
const { MAX_SHORT_WAIT_MS } = require('./outage.js');
const { Deadline, SAFETY_MARGIN, backoffMs, clocks, duration } = require('./time.js');

/**
 * @import { Problem } from './errors.js'
 * @import { JobWait } from './job-wait.js'
 * @import { Lease } from './lease.js'
 * @import { Answer } from './server.js'
 * @import { Service } from './service.js'
 */

/**
 * What a call asks for. `resource` and `options` are HTTP parameters. `ttlMs` is that of a running job.
 *
 * @typedef {{ resource: { resource: unknown }, options: object, waitMs: number, holdMs: number,
 *   deadlockAfterMs: number, owner: string, ttlMs?: number, jobWait?: JobWait }} Terms
 */

/** @typedef {{ lease: Lease, answer: Answer }} Grant */

// A waiter repeats its request after this time at the latest, because timers cannot be infinite.
const MAX_PAUSE_MS = 24 * 3_600_000;
const MIN_PAUSE_MS = 20;
// How long a request fails before that is worth a warning.
const QUIET_MS = 2000;

/** Sends a request, and repeats it whenever it is woken. Only a response grants the lock, never an event. */
class Request extends Claim {
  #waitEnd;
  #searchEnd;
  /** @type {Deadline | undefined} */
  #retryEnd;
  /** @type {Deadline | undefined} */
  #quietEnd;
  #outage;
  /** @type {Lease | undefined} */
  #lease;
  /** @type {{ error: DeadlockError, end: Deadline } | undefined} a deadlock that a timeout in a callback may resolve */
  #suspicion;
  #hasEnduredDeadlock = false;
  #failures = 0;
  #hasWarned = false;
  #followsOrphans = false;
  #releasesOrphans = false;
  #hasReachedServer = false;
  #ttlMs;
  /** @type {Problem | undefined} the latest answer, if it says that the request waits */
  #queued;

  /**
   * @param {Service} service
   * @param {Terms} terms
   */
  constructor(service, terms) {
    super(quote(terms.resource.resource), terms.owner);
    this.service = service;
    this.terms = terms;
    this.#ttlMs = terms.ttlMs ?? service.ttlFor(this, terms.jobWait?.needsLongLease ?? false);
    this.#outage = service.transport.outage;
    this.#waitEnd = new Deadline(terms.waitMs);
    this.#searchEnd = new Deadline(service.searchMs);
  }

  /**
   * Waits for the lock, and withdraws the request if it does not succeed.
   *
   * @param {AbortSignal} signal
   * @returns {Promise<Grant>}
   */
  async run(signal) {
    signal.addEventListener('abort', () => this.wake());
    try {
      const searchMs = Math.max(this.service.timeoutMs, Math.min(this.terms.waitMs, this.service.searchMs));
      if (this.#outage.enter(this, searchMs)) {
        await Promise.race([this.service.probe(), this.#nextWake()]);
        signal.throwIfAborted();
      }
      for (let isFirst = true; ; isFirst = false) {
        const since = clocks.monotonic();
        const woken = this.#nextWake();
        this.#queued = undefined;
        const attempt = () => this.#ask(signal, since).catch((error) => this.#recover(error, since));
        const result = await (isFirst ? this.service.inTurn(this.label, attempt) : attempt());
        if (typeof result !== 'number') return result;
        const timer = setTimeout(this.wake, result);
        const { jobWait } = this.terms;
        if (!this.#queued) jobWait?.suspend();
        await (jobWait && this.#queued ? jobWait.watch(woken, this.#queued, signal) : woken).finally(() =>
          clearTimeout(timer),
        );
      }
    } catch (error) {
      this.#lease?.abandon(this.number);
      if (!(error instanceof UnavailableError || this.#lease?.awaitsRestart))
        await this.#lease?.send('DELETE', `/locks/${this.number}`).then(
          () => this.#lease?.orphans.delete(this.number),
          () => {},
        );
      throw signal.aborted ? signal.reason : error;
    } finally {
      this.#outage.leave(this);
    }
  }

  #nextWake() {
    return new Promise((resolve) => (this.wake = () => resolve(undefined)));
  }

  /** From now on, the request outlasts an outage for its whole wait time, so it may no longer be short. */
  #noteAnswer() {
    this.#hasReachedServer = true;
    if (this.terms.waitMs > MAX_SHORT_WAIT_MS) this.#outage.leave(this);
  }

  /**
   * Asks for a hold time and a safety margin. Returns the answer, and when the holder must have been told.
   *
   * @template T
   * @param {number} holdMs
   * @param {(parameters: { hold?: string }) => Promise<T>} send
   */
  async sendWithHold(holdMs, send) {
    const marginMs = Math.min(holdMs, this.#ttlMs) * SAFETY_MARGIN;
    try {
      const deadline = new Deadline(holdMs);
      return { deadline, answer: await send(holdMs === Infinity ? {} : { hold: duration(holdMs + marginMs) }) };
    } catch (error) {
      if (!(error instanceof RefusedError && error.parameter === 'hold')) throw error;
    }
    // The server's limit leaves no room for the margin, so it comes out of the hold time.
    const deadline = new Deadline(holdMs - marginMs);
    return { deadline, answer: await send({ hold: duration(holdMs) }) };
  }

  /**
   * Returns the grant, or the longest pause before the next attempt.
   *
   * @param {AbortSignal} signal
   * @param {number} since
   * @returns {Promise<Grant | number>}
   */
  async #ask(signal, since) {
    signal.throwIfAborted();
    if (!this.#lease) {
      const registered = await this.service.register(this, this.#ttlMs, since);
      this.#lease = registered.lease;
      if (registered.isNew) this.#noteAnswer();
    }
    const lease = this.#lease;
    if (this.#releasesOrphans) await this.service.deliver({ signal, since });
    this.#followsOrphans = this.service.hasOrphans;
    this.isOvertaken = false;
    // Each repetition restarts the hold time, so it counts from this moment.
    const { answer, deadline } = await this.sendWithHold(this.terms.holdMs, (hold) =>
      lease.send('PUT', `/locks/${this.number}`, { ...this.#parameters(), ...hold }, { signal, since }),
    );
    this.hold = deadline;
    this.#noteAnswer();
    this.#retryEnd = undefined;
    this.#hasWarned = false;
    if (answer.state === 'waiting') {
      this.#queued = answer;
      return Math.max(Math.min(this.#leftMs(), MAX_PAUSE_MS), MIN_PAUSE_MS);
    }
    if (answer.state !== 'held') throw new RefusedError(`unexpected response: ${quote(answer)}`);
    // After a suspension or a slow failover, the answer may be too old to leave time for a renewal.
    if (this.isOvertaken || lease.validity.end.remainingMs <= lease.ttlMs / 3) return 0;
    lease.waiting.delete(this.number);
    lease.held.set(this.number, this);
    lease.keeper?.tickWithin(this.hold.remainingMs);
    return { lease, answer };
  }

  #leftMs() {
    return Math.min(this.#waitEnd.remainingMs, this.#suspicion?.end.remainingMs ?? Infinity);
  }

  #parameters() {
    const { resource, options, waitMs } = this.terms;
    const leftMs = Math.min(waitMs, Math.max(this.#leftMs(), 1));
    return {
      ...resource,
      ...options,
      wait: leftMs === Infinity ? 'forever' : duration(leftMs),
      owner: this.owner,
      poll: '0ms',
    };
  }

  /**
   * Returns the pause before the next attempt, or throws if there is none.
   *
   * @param {unknown} error
   * @param {number} since
   */
  #recover(error, since) {
    if (error instanceof UnavailableError) return this.#endure(error, since);
    const isGone =
      error instanceof LockLostError && ['lease-over', 'released', 'forgotten', 'retired'].includes(error.reason ?? '');
    if (isGone || error instanceof LockBusyError) {
      this.#lease?.remove(this.number);
      this.#lease = undefined;
      if (isGone) return this.#endure(error, since);
      if (error instanceof DeadlockError) return this.#suspect(error);
      if (error.reason === 'timed-out' && this.#suspicion) {
        if (this.#waitEnd.remainingMs <= this.#suspicion.end.remainingMs) throw this.#suspicion.error;
        this.#suspicion = undefined;
        this.owner = this.terms.owner;
        return 0;
      }
      if (error.reason === 'busy' && this.#followsOrphans && !this.#releasesOrphans) {
        // The holder may be a lock that this process has already released.
        this.#releasesOrphans = true;
        return 0;
      }
    }
    throw error;
  }

  /**
   * A callback that awaits this request in a Promise.race may stop waiting, which its stack does not show. So the
   * request first waits for a while as if nobody awaited it, and fails only if the deadlock is then found again.
   *
   * @param {DeadlockError} error
   */
  #suspect(error) {
    const { deadlockAfterMs } = this.terms;
    error.message += `; if a callback stops waiting by itself, as in a Promise.race, raise deadlockAfterMs (${deadlockAfterMs})`;
    if (this.#hasEnduredDeadlock || deadlockAfterMs === 0) throw error;
    this.#hasEnduredDeadlock = true;
    this.#suspicion = { error, end: new Deadline(deadlockAfterMs) };
    this.owner = this.owner.slice(this.owner.lastIndexOf(':') + 1);
    return 0;
  }

  /**
   * Gives up after failures for the whole timeout, unless the request may still wait.
   *
   * @param {LockLostError | UnavailableError} failure
   * @param {number} since
   */
  #endure(failure, since) {
    if (!this.#retryEnd) {
      const began = new Deadline(since - clocks.monotonic());
      this.#retryEnd = began.plus(this.service.timeoutMs);
      // A server that states a problem may be draining, and about to promise its restart.
      this.#quietEnd = began.plus(failure.type ? this.service.timeoutMs : QUIET_MS);
    }
    const searchMs = this.#hasReachedServer ? Infinity : this.#searchEnd.remainingMs;
    const patienceMs = this.terms.jobWait?.patienceMs ?? Math.min(this.#waitEnd.remainingMs, searchMs);
    const remainingMs = Math.max(this.#retryEnd.remainingMs, patienceMs);
    if (remainingMs <= 0) throw new UnavailableError(failure.message + this.#outage.advice(this), failure);
    if (failure instanceof UnavailableError && this.#quietEnd?.passed) this.#warn(failure, remainingMs);
    return backoffMs(this.#failures++);
  }

  /**
   * @param {UnavailableError} failure
   * @param {number} remainingMs
   */
  #warn(failure, remainingMs) {
    if (this.#hasWarned || this.#lease?.validity.excusesOutage) return;
    this.#hasWarned = this.#outage.failure !== undefined;
    if (!this.#outage.claimWarning()) return;
    const limit =
      remainingMs === Infinity ? 'without a time limit' : `for up to ${Math.ceil(remainingMs / 1000)} s more`;
    process.emitWarning(`still waiting for ${this.label}: ${failure.message}; retrying ${limit}`, 'FlomdWarning');
  }
}

exports.QUIET_MS = QUIET_MS;
exports.Request = Request;
