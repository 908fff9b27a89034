'use strict';

const { clearTimeout, setTimeout } = require('./builtins.js').timers;
const { isExpression } = require('./cron.js');
const { UnavailableError, errorOf } = require('./errors.js');
const { warn } = require('./job-messages.js');
const { TRIGGER_MARGIN_MS, isFrequent } = require('./period.js');
const { Deadline } = require('./time.js');

/**
 * @import { LockBusyError, Problem } from './errors.js'
 * @import { JobMessages } from './job-messages.js'
 */

const DEFAULT_WAIT_MS = 60_000;
// After an outage, a question can overtake the report of an earlier run. A stated wait replaces this time.
const LATE_REPORT_MS = 5000;
// A live holder counts as silent only for a moment, while its renewal is under way.
const QUIET_SILENCE_MS = 5000;
const FIRST_CHECK_MS = 100;
const MAX_CHECK_MS = 1000;

/** Withdraws the request of a call that need not run. */
class SkippedError extends Error {}

/**
 * The wait of a scheduled job's call in the queue of its lock. It decides whether the call skips, fails or goes on
 * waiting. Only time between two answers counts as waited, so the request has no limit at the server.
 */
class JobWait {
  #messages;
  #statedMs;
  #needsOutcome;
  #waitedMs = 0;
  #pauseMs = 0;
  #intervalMs = FIRST_CHECK_MS;
  /** @type {Deadline | undefined} */
  #nextCheck;
  #hasOnlyMetOverrun = true;
  #isAnswered = true;
  #isLastAttempt = false;
  #silenceMs = 0;
  #hasWarned = false;
  /** @type {LockBusyError | undefined} why the call has not got the lock; one more question then decides how it ends */
  refusal;

  /**
   * @param {JobMessages} messages
   * @param {number | undefined} statedMs
   */
  constructor(messages, statedMs) {
    this.#messages = messages;
    this.#statedMs = statedMs;
    this.#needsOutcome = needsOutcome(messages.parameters);
    this.needsLongLease = !isFrequent(messages.parameters.period);
  }

  /** How much longer the request may wait for a server. */
  get patienceMs() {
    return this.#messages.searchLeftMs;
  }

  /** Returns whether the latest answer lets the call ask for the lock, or throws the error that ends the call. */
  isDue() {
    const { state, paused, leftMillis } = this.#messages.answer;
    if (paused) return false;
    if (leftMillis !== undefined) {
      // Only the server knows for certain when the period of a cron expression ends.
      const end = new Deadline(leftMillis - TRIGGER_MARGIN_MS);
      this.#messages.periodLeftMs = () => end.remainingMs;
    }
    this.#hasOnlyMetOverrun &&= state === 'overrun';
    if (state === 'overrun' && !this.refusal && this.#toleratesOverrun()) return true;
    if (state === 'late' && this.refusal) throw this.#busy(this.refusal);
    const skipsRunUnderWay = this.#statedMs === undefined && !this.#needsOutcome;
    if (this.#messages.state() === 'succeeded' || (state === 'running' && skipsRunUnderWay)) return false;
    if (this.refusal) throw this.#busy(this.refusal);
    return true;
  }

  /** Stops counting the time, because the request is not known to be in the queue. */
  suspend() {
    this.#nextCheck = undefined;
  }

  /**
   * Asks about the run until the request must be repeated, and throws if it must leave the queue.
   *
   * @param {Promise<unknown>} woken
   * @param {Problem} queued the answer that the request waits
   * @param {AbortSignal} signal
   */
  async watch(woken, { holder }, signal) {
    if (this.#isLastAttempt)
      throw errorOf({ type: 'busy', reason: 'timed-out', detail: 'earlier requests still wait for the lock', holder });
    do {
      if (this.#nextCheck?.passed && !(await this.#check(signal))) return;
      this.#isLastAttempt = this.#leftMs() <= 0;
      if (this.#isLastAttempt) return;
      if (!this.#nextCheck) {
        this.#pauseMs = Math.min(this.#intervalMs, this.#leftMs());
        this.#intervalMs = Math.min(2 * this.#intervalMs, MAX_CHECK_MS);
        this.#nextCheck = new Deadline(this.#pauseMs);
      }
    } while (!(await settlesWithin(woken, this.#nextCheck.remainingMs)));
  }

  #leftMs() {
    return Math.min((this.#statedMs ?? DEFAULT_WAIT_MS) - this.#waitedMs, this.#messages.periodLeftMs());
  }

  /**
   * Returns whether a server has answered.
   *
   * @param {AbortSignal} signal
   */
  async #check(signal) {
    this.#nextCheck = undefined;
    if (this.#isAnswered) this.#messages.restartSearch();
    try {
      await this.#messages.sendOnce('check', undefined, { signal });
    } catch (error) {
      if (!(error instanceof UnavailableError) || this.patienceMs <= 0) throw error;
      return (this.#isAnswered = false);
    }
    this.#noteSilence();
    const awaitsOutcome =
      this.#statedMs === undefined && this.#needsOutcome && this.#messages.answer.state === 'running';
    this.#waitedMs += awaitsOutcome ? 0 : this.#pauseMs;
    // The lease of a silent holder can outlast the default wait.
    if (this.#statedMs === undefined && 'silent' in this.#messages.answer) this.#waitedMs = 0;
    if (this.#leftMs() > 0 && !this.isDue()) throw new SkippedError();
    return (this.#isAnswered = true);
  }

  /** A killed holder stalls its job until its lease expires, which would otherwise look like a hang. */
  #noteSilence() {
    this.#silenceMs = 'silent' in this.#messages.answer ? this.#silenceMs + this.#pauseMs : 0;
    if (this.#silenceMs < QUIET_SILENCE_MS || this.#hasWarned) return;
    this.#hasWarned = true;
    warn(
      `${this.#messages.describe()}; its holder has stopped renewing its lease, so this call waits until it returns ` +
        'or the lease expires',
    );
  }

  /**
   * A run that has begun while this call was queued is just another holder of the lock. So is one whose holder has
   * fallen silent, because its lease may be about to expire, and any run that precedes a call with a run ID, whose work
   * would still be owed.
   */
  #toleratesOverrun() {
    const defaultMs = this.#messages.parameters.runId === undefined ? LATE_REPORT_MS : DEFAULT_WAIT_MS;
    return (
      !this.#hasOnlyMetOverrun || this.#waitedMs < (this.#statedMs ?? defaultMs) || 'silent' in this.#messages.answer
    );
  }

  /** @param {LockBusyError} refusal */
  #busy(refusal) {
    const { subject, answer } = this.#messages;
    const why =
      answer.state === 'running'
        ? `is under way, and ${refusal.message}${this.#needsOutcome ? '' : '; a call without a stated wait would skip'}`
        : `could not start, because ${refusal.message}; set waitMs to wait longer`;
    const Kind = /** @type {typeof LockBusyError} */ (refusal.constructor);
    return new Kind(`${subject}: the run for ${answer.run} ${why}`, refusal);
  }
}

/**
 * Whether work can be left undone if a call skips a run that is under way and then fails. No later period makes up for
 * a run ID, and an expression has no later call that could use the retries.
 *
 * @param {JobMessages['parameters']} job
 */
function needsOutcome({ runId, retries, period }) {
  return runId !== undefined || (retries > 0 && isExpression(period));
}

/**
 * @param {Promise<unknown>} promise
 * @param {number} ms
 * @returns {Promise<boolean>}
 */
function settlesWithin(promise, ms) {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, Math.max(Math.ceil(ms), 1), false);
    void promise.then(() => {
      clearTimeout(timer);
      resolve(true);
    });
  });
}

exports.JobWait = JobWait;
exports.SkippedError = SkippedError;
