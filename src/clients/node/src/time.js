'use strict';

const { clearTimeout, setTimeout } = require('./builtins.js').timers;
const { performance } = require('./builtins.js').perfHooks;
const { runInNewContext } = require('./builtins.js').vm;

// Fake timers replace the globals Date and performance, perhaps before this file loads, but the server's time goes on.
/** @type {{ monotonic: () => number, wall: () => number }} */
const clocks = { monotonic: performance.now.bind(performance), wall: runInNewContext('Date.now') };

// The client gives up its lock this part of the TTL or the hold time, whichever is shorter, before the server does.
const SAFETY_MARGIN = 1 / 5;
// A timer that is late by this much shows that the event loop was blocked.
const BLOCKED_MS = 500;
// A new TLS connection needs this many turns of the event loop.
const MAX_RESTARTS = 5;

/**
 * A point in time. The monotonic clock stands still while the host sleeps, and the wall clock can be set back. The
 * deadline therefore passes as soon as either of them says so.
 */
class Deadline {
  #monotonic;
  #wall;

  /** @param {number} ms the time from now */
  constructor(ms) {
    this.#monotonic = clocks.monotonic() + ms;
    this.#wall = clocks.wall() + ms;
  }

  get remainingMs() {
    return Math.min(this.#monotonic - clocks.monotonic(), this.#wall - clocks.wall());
  }

  get passed() {
    return this.remainingMs <= 0;
  }

  /** @param {number} ms */
  plus(ms) {
    const later = new Deadline(0);
    later.#monotonic = this.#monotonic + ms;
    later.#wall = this.#wall + ms;
    return later;
  }

  /**
   * @param {Deadline} other
   * @returns {Deadline}
   */
  orLater(other) {
    return other.#monotonic > this.#monotonic ? other : this;
  }
}

/**
 * Returns the pause after a failure: exponential backoff with jitter.
 *
 * @param {number} earlierFailures
 * @param {number} [longestMs]
 */
function backoffMs(earlierFailures, longestMs = 1000) {
  return Math.min(50 * 2 ** earlierFailures, longestMs) * (0.5 + Math.random() / 2);
}

/**
 * Formats a time as the server expects it.
 *
 * @param {number | undefined} ms
 */
function duration(ms) {
  return ms === undefined ? undefined : `${Math.ceil(ms)}ms`;
}

/**
 * Starts a timeout, and returns the function that cancels it. If the event loop was blocked, the timeout starts again,
 * because timers run before the response that has long arrived is read.
 *
 * @param {number} ms
 * @param {() => void} onTimeout
 */
function startTimeout(ms, onTimeout) {
  let started = clocks.monotonic();
  let restarts = 0;
  const timer = setTimeout(() => {
    if (clocks.monotonic() - started < ms + BLOCKED_MS || ++restarts > MAX_RESTARTS) return onTimeout();
    started = clocks.monotonic();
    timer.refresh();
  }, ms).unref();
  return () => clearTimeout(timer);
}

exports.BLOCKED_MS = BLOCKED_MS;
exports.Deadline = Deadline;
exports.SAFETY_MARGIN = SAFETY_MARGIN;
exports.backoffMs = backoffMs;
exports.clocks = clocks;
exports.duration = duration;
exports.startTimeout = startTimeout;
