import { setTimeout as sleep } from 'node:timers/promises';
import { LockLostError, UnavailableError } from './errors.js';
import { Deadline, backoffMs } from './time.js';

/** @import { Grant, Service } from './lease.js' */

// Timers stand still while the host sleeps, so the clocks are checked at least this often.
const MAX_CHECK_INTERVAL_MS = 1000;

/** A lock while it is held: renewal, loss and release. */
export class HeldLock {
  #service;
  #lease;
  #number;
  #hold;
  #label;
  #controller = new AbortController();
  /** @type {LockLostError | undefined} */
  #loss;
  /** @type {string | undefined} */
  #lastFailure;
  /** @type {NodeJS.Timeout | undefined} */
  #timer;
  /** @type {AbortController | undefined} */
  #renewing;
  #released = false;

  /**
   * @param {Service} service
   * @param {Grant} grant
   * @param {string} label
   */
  constructor(service, { lease, answer, hold }, label) {
    this.#service = service;
    this.#lease = lease;
    this.#number = lease.number;
    this.#hold = hold;
    this.#label = label;
    this.token = BigInt(String(answer.token));
    this.elements = answer.elements ?? (answer.element ? [answer.element] : []);
    // No timer runs while the event loop is blocked, so the signal reads the clocks whenever it is asked.
    this.signal = Object.defineProperties(this.#controller.signal, {
      aborted: { get: () => this.#check() !== undefined },
      throwIfAborted: {
        value: () => {
          if (this.#check()) throw this.#loss;
        },
      },
    });
    if (answer.warning) process.emitWarning(`${label}: ${answer.warning}`, 'FlomdWarning');
    this.#watch();
  }

  release = async () => {
    if (this.#released) return;
    const loss = this.#check();
    this.#released = true;
    clearTimeout(this.#timer);
    this.#renewing?.abort();
    if (loss) {
      await this.#lease.end();
      throw loss;
    }
    const answer = await this.#sendRelease();
    if (typeof answer?.lost === 'string') throw this.#lostError(answer.lost, answer.lost);
    if (answer) this.#service.idleLeases.push(this.#lease);
  };

  async #sendRelease() {
    const giveUp = new Deadline(this.#service.timeoutMs);
    for (let failures = 0; ; failures++) {
      try {
        return await this.#lease.send('DELETE', `/locks/${this.#number}`);
      } catch (error) {
        if (error instanceof LockLostError) throw this.#lostError('lease-over', error.message, error.detail);
        if (giveUp.passed || !(error instanceof UnavailableError)) {
          process.emitWarning(
            `the lock ${this.#label} could not be released, and will expire with its lease: ${error}`,
            'FlomdWarning',
          );
          return undefined;
        }
      }
      await sleep(backoffMs(failures));
    }
  }

  /** Reads the clocks, and returns the loss if there is one. */
  #check() {
    if (this.#hold.passed) {
      this.#lose('expired', 'its hold time has expired');
    } else if (this.#lease.validity.passed) {
      const cause = this.#lastFailure ?? 'the event loop may have been blocked, or the process suspended';
      this.#lose('not-renewed', `its lease was not renewed in time (${cause})`);
    }
    return this.#loss;
  }

  #watch() {
    if (this.#check()) return;
    const { renewal, validity } = this.#lease;
    if (renewal.passed && !this.#renewing) void this.#renew();
    const dueMs = renewal.passed ? this.#service.ttlMs / 20 : renewal.remainingMs;
    const delayMs = Math.min(dueMs, validity.remainingMs, this.#hold.remainingMs, MAX_CHECK_INTERVAL_MS);
    this.#timer = setTimeout(() => this.#watch(), Math.max(delayMs, 1)).unref();
  }

  async #renew() {
    this.#renewing = new AbortController();
    try {
      const { lost } = await this.#lease.send('PUT', '', {}, { background: true, signal: this.#renewing.signal });
      this.#lastFailure = undefined;
      const own = Array.isArray(lost) && lost.find(({ number }) => number === this.#number);
      if (own) this.#lose(own.reason, own.detail ?? own.reason, own.detail);
    } catch (error) {
      if (error instanceof LockLostError) this.#lose('lease-over', error.message, error.detail);
      this.#lastFailure = String(error);
    } finally {
      this.#renewing = undefined;
    }
  }

  /**
   * @param {string} reason
   * @param {string} explanation
   * @param {string} [detail]
   */
  #lose(reason, explanation, detail) {
    if (this.#loss || this.#released) return;
    this.#loss = this.#lostError(reason, explanation, detail);
    this.#controller.abort(this.#loss);
  }

  /**
   * @param {string} reason
   * @param {string} explanation
   * @param {string} [detail]
   */
  #lostError(reason, explanation, detail) {
    return new LockLostError(`the lock ${this.#label} was lost: ${explanation}`, { reason, detail });
  }
}
