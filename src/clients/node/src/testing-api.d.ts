import { Client } from './api.js';

/**
 * The real client with a lock table of its own in this process, for the tests of applications. A request for a
 * semaphore or a pool, or with `keepMs` or `priority`, is rejected with a `TypeError`.
 */
export class FakeClient extends Client {
  constructor(options?: { name?: string; maxOutageWaiters?: number });
  /** Lets another client hold this lock until {@link makeFree}. Throws a `LockBusyError` if it is held. */
  makeBusy(name: string, holder?: { client?: string; reason?: string }): void;
  /** Releases the lock that {@link makeBusy} has taken. */
  makeFree(name: string): void;
  /** Makes the holders of this lock lose it, as an operator can. Their signals are aborted when this returns. */
  revoke(name: string): void;
  /** Begins a new period for all scheduled jobs. Nothing else does, because this client has no calendar. */
  nextPeriod(): void;
  /** Forgets the ended attempts of all scheduled jobs. Under Jest, that happens before each test by itself. */
  reset(): void;
  /** Returns the outcome of each attempt of a scheduled job, oldest first. */
  outcomes(name: string): ('running' | 'succeeded' | 'failed' | 'lost')[];
}
