'use strict';

const { inspect } = require('./builtins.js').util;
const { UnavailableError } = require('./errors.js');
const { Deadline, clocks } = require('./time.js');

/** @import { Problem } from './errors.js' */

/**
 * The latest round in which all addresses failed.
 *
 * @typedef {{ outageBegan: number, time: number, forgotten: Deadline, message: string, problem?: Problem }} Failure
 */

// A call is short if it searches for a server for at most this time.
const MAX_SHORT_WAIT_MS = 30_000;
// More waiting calls than this can use up the database connections of a web application.
const WEB_WAITERS = 3;
const JUST_FAILED_MS = 1000;
// An outage is forgotten after this time without a failure, because the server may have been back in between.
const MEMORY_MS = 35_000;

/** Tracks the outage and the short calls of one client, and limits how many of them wait for a server. */
class Outage {
  /** @type {Failure | undefined} */
  failure;
  #maxWaiters;
  /** @type {Set<object>} */
  #calls = new Set();
  #answered = -Infinity;
  #isRetrying = false;
  #hasWarned = false;

  /** @param {number} [maxWaiters] */
  constructor(maxWaiters) {
    if (maxWaiters !== undefined && (!Number.isInteger(maxWaiters) || maxWaiters < 0))
      throw new RangeError(`maxOutageWaiters must be an integer of at least 0, not ${inspect(maxWaiters)}`);
    this.#maxWaiters = maxWaiters ?? Infinity;
  }

  end() {
    this.failure = undefined;
    this.#hasWarned = false;
    this.#answered = clocks.monotonic();
  }

  /**
   * Records a failed round, unless a server has answered another request since the round began.
   *
   * @param {number} began
   * @param {string} message
   * @param {Problem | undefined} problem
   */
  record(began, message, problem) {
    if (began < this.#answered) return;
    let outageBegan = began;
    if (this.failure && !this.failure.forgotten.passed) outageBegan = this.failure.outageBegan;
    else this.#hasWarned = false;
    this.failure = { outageBegan, time: clocks.monotonic(), forgotten: new Deadline(MEMORY_MS), message, problem };
    this.#isRetrying = true;
  }

  /**
   * Counts a short call until `leave`. Returns whether it is surplus, and so gets only one round of attempts. Throws
   * if it is surplus and an attempt has just failed.
   *
   * @param {object} call
   * @param {number} waitMs
   */
  enter(call, waitMs) {
    if (waitMs > MAX_SHORT_WAIT_MS) return false;
    const last = this.failure;
    let isSurplus = false;
    if (last && !last.forgotten.passed) {
      const now = clocks.monotonic();
      // An attempt at a silent host takes seconds, so a failure stays valid while calls retry without a break.
      if (this.#calls.size === 0 && now - last.time > JUST_FAILED_MS) this.#isRetrying = false;
      isSurplus = now - last.outageBegan > waitMs && this.#calls.size >= this.#maxWaiters;
      if (isSurplus && this.#isRetrying) throw this.rejection(last);
    }
    this.#calls.add(call);
    return isSurplus;
  }

  /** @param {object} call */
  leave(call) {
    this.#calls.delete(call);
  }

  /**
   * Returns what to add to the error of a call that has waited in vain, if no limit has kept such calls few.
   *
   * @param {object} call
   */
  advice(call) {
    const waiting = this.#calls.size;
    if (!this.#calls.has(call) || waiting <= WEB_WAITERS || this.#maxWaiters !== Infinity) return '';
    return `; ${waiting} calls were waiting, and a web application should limit them with maxOutageWaiters`;
  }

  /** @param {Failure} failure */
  rejection({ outageBegan, message, problem }) {
    return new UnavailableError(
      `${message}; no server has been available for ${Math.round((clocks.monotonic() - outageBegan) / 1000)} s, ` +
        `and the limit of waiting calls is reached (maxOutageWaiters is ${this.#maxWaiters})`,
      problem,
    );
  }

  /** Returns true once per outage, but not for an attempt that times out after the outage has ended. */
  claimWarning() {
    if (!this.failure) return false;
    const isFirst = !this.#hasWarned;
    this.#hasWarned = true;
    return isFirst;
  }
}

exports.MAX_SHORT_WAIT_MS = MAX_SHORT_WAIT_MS;
exports.Outage = Outage;
