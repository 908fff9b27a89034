import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LockBusyError, LockLostError, RefusedError, UnavailableError, quote } from './errors.js';
import { Deadline, backoffMs, duration } from './time.js';

/** @import { Answer, SendOptions, Transport } from './transport.js' */

/**
 * What the locks of one client share.
 *
 * @typedef {{ transport: Transport, ttlMs: number, timeoutMs: number, name: string, idleLeases: Lease[] }} Service
 */

/** @typedef {{ lease: Lease, answer: Answer, hold: Deadline }} Grant */

// The client gives up its lock this part of the TTL before the server does.
const SAFETY_MARGIN = 1 / 5;
// Proxies close connections that are silent for long.
const MAX_POLL_MS = 20_000;
// The first poll is short, so that its answer soon shows whether a server is reachable.
const FIRST_POLL_MS = 1000;
// The server limits the wait of a request, so an unlimited wait makes a new request after this time. If the server's
// limit is lower, the time is halved until the server accepts it.
const MAX_WAIT_MS = 24 * 3_600_000;

/** A lease on the server. It serves one lock at a time, and expires when it is no longer used. */
export class Lease {
  #service;
  #secret = randomUUID();
  number = 0;
  maxWaitMs = MAX_WAIT_MS;
  validity = new Deadline(0);
  renewal = new Deadline(0);

  /** @param {Service} service */
  constructor(service) {
    this.#service = service;
  }

  /**
   * Sends a request. Its success proves that the lease was renewed, at the earliest when it was sent.
   *
   * @param {string} method
   * @param {string} path
   * @param {object} [parameters]
   * @param {SendOptions} [options]
   */
  async send(method, path, parameters = {}, options = {}) {
    const validity = new Deadline(this.#service.ttlMs * (1 - SAFETY_MARGIN));
    const renewal = new Deadline(this.#service.ttlMs / 3);
    const answer = await this.#service.transport.send(method, path, this.#secret, parameters, options);
    this.validity = validity;
    this.renewal = renewal;
    return answer;
  }

  /** Ends the lease with its lock or waiting request. If that fails, the lease expires. */
  async end() {
    await this.#service.transport.send('DELETE', '', this.#secret, {}).catch(() => {});
  }
}

/** One acquisition of a lock. */
export class Request {
  #service;
  #parameters;
  #waitMs;
  #holdMs;
  #waitEnd;
  /** @type {Deadline | undefined} */
  #outage;
  /** @type {Lease | undefined} */
  #lease;
  #hasReachedServer = false;
  #nextPollMs = FIRST_POLL_MS;

  /**
   * @param {Service} service
   * @param {{ resource: unknown }} parameters
   * @param {number} waitMs
   * @param {number | undefined} holdMs
   */
  constructor(service, parameters, waitMs, holdMs) {
    this.#service = service;
    this.#parameters = { ...parameters, hold: duration(holdMs) };
    this.#waitMs = waitMs;
    this.#holdMs = holdMs ?? Infinity;
    this.#waitEnd = new Deadline(waitMs);
  }

  /**
   * Waits for the lock. Repeats the request after failures, and withdraws it if it does not succeed.
   *
   * @param {AbortSignal} signal
   * @returns {Promise<Grant>}
   */
  async run(signal) {
    try {
      for (let failures = 0; ; failures++) {
        try {
          return await this.#poll(signal);
        } catch (error) {
          this.#recover(error);
          if (!(error instanceof RefusedError)) await sleep(backoffMs(failures), undefined, { signal });
        }
      }
    } catch (error) {
      await this.#lease?.end();
      throw signal.aborted ? signal.reason : error;
    }
  }

  /** @param {AbortSignal} signal */
  async #poll(signal) {
    const { ttlMs } = this.#service;
    const lease = (this.#lease ??= await this.#nextLease(signal));
    // The hold time begins at an unknown moment of a poll. A second request starts it again at a known one.
    let mustRepeat = this.#holdMs < Infinity && this.#waitMs > 0;
    for (;;) {
      const pollMs = Math.min(ttlMs / 3, this.#nextPollMs);
      // Retry without polling, so that a granted lock arrives even if the server has no capacity for polls.
      this.#nextPollMs = 0;
      const waitMs =
        this.#waitMs === Infinity ? lease.maxWaitMs : Math.min(this.#waitMs, Math.max(this.#waitEnd.remainingMs, 1));
      const hold = new Deadline(this.#holdMs - Math.min(this.#holdMs, ttlMs) * SAFETY_MARGIN);
      const parameters = { ...this.#parameters, wait: duration(waitMs), poll: duration(pollMs) };
      const answer = await lease.send('PUT', `/locks/${lease.number}`, parameters, {
        pollMs: Math.min(pollMs, waitMs),
        signal,
      });
      this.#hasReachedServer = true;
      this.#outage = undefined;
      if (answer.state === 'held') {
        // After a suspension or a slow failover, the answer may be too old to leave time for a renewal.
        if (!mustRepeat && lease.validity.remainingMs > ttlMs / 3) return { lease, answer, hold };
        mustRepeat = false;
      } else if (answer.state === 'waiting') {
        this.#nextPollMs = MAX_POLL_MS;
      } else {
        throw new RefusedError(`unexpected response: ${quote(answer)}`);
      }
    }
  }

  /**
   * Prepares the next attempt, or throws if there is none.
   *
   * @param {unknown} error
   */
  #recover(error) {
    if (error instanceof LockBusyError) {
      if (this.#lease) this.#service.idleLeases.push(this.#lease);
      this.#lease = undefined;
      if (error.reason !== 'timed-out' || this.#waitMs < Infinity) throw error;
    } else if (error instanceof LockLostError && error.reason === 'lease-over') {
      this.#lease = undefined;
      this.#endure(error);
    } else if (error instanceof UnavailableError) {
      this.#endure(error);
    } else if (error instanceof RefusedError && error.parameter === 'wait' && this.#waitMs === Infinity) {
      if (!this.#lease || this.#lease.maxWaitMs < 1000) throw error;
      this.#lease.maxWaitMs /= 2;
    } else {
      throw error;
    }
  }

  /**
   * Gives up after failures for the whole timeout, unless the request has reached a server and may still wait.
   *
   * @param {LockLostError | UnavailableError} failure
   */
  #endure(failure) {
    this.#outage ??= new Deadline(this.#service.timeoutMs);
    if (!this.#outage.passed) return;
    if (this.#waitEnd.passed || !this.#hasReachedServer) throw new UnavailableError(failure.message, failure);
    process.emitWarning(`still waiting for ${quote(this.#parameters.resource)}: ${failure.message}`, 'FlomdWarning');
    this.#outage = undefined;
  }

  /** @param {AbortSignal} signal */
  async #nextLease(signal) {
    const { idleLeases, ttlMs, name } = this.#service;
    let lease = idleLeases.pop();
    if (!lease || lease.validity.passed) {
      lease = new Lease(this.#service);
      await lease.send('POST', '', { ttl: duration(ttlMs), name }, { signal });
      this.#hasReachedServer = true;
    }
    lease.number++;
    return lease;
  }
}
