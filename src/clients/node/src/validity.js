'use strict';

const { Deadline, SAFETY_MARGIN } = require('./time.js');

/**
 * The first event of a stream: the lease's outstanding promise, and the last one heard before it was opened.
 *
 * @typedef {{ promise: number, heardBefore: number }} Resumption
 */

const TRUSTED_SHARE_OF_GRACE = 0.9;

/**
 * How long the client may rely on its lease. It counts from the time at which the last successful request was sent.
 *
 * A server that stops in an orderly way promises to keep the lease for a grace time after each renewal. It returns to
 * the TTL when the client reports that it has given the promise up, so the client must shorten its own time first.
 */
class Validity {
  end = new Deadline(0);
  /** The number of the latest promise that was announced. */
  heard = 0;
  /** The highest number of a promise on which the client will never rely again. */
  givenUp = 0;
  #ttlMs;
  #usualMs;
  #trustedMs;
  #renewed = new Deadline(-Infinity);

  /** @param {number} ttlMs */
  constructor(ttlMs) {
    this.#ttlMs = ttlMs;
    this.#usualMs = this.#trustedMs = ttlMs * (1 - SAFETY_MARGIN);
  }

  get isPromised() {
    return this.heard > this.givenUp;
  }

  /** Whether a promise still lasts, so that an absent server is not worth a warning. */
  get excusesOutage() {
    return this.isPromised && !this.end.passed;
  }

  /** @param {Deadline} sent */
  renew(sent) {
    this.#renewed = this.#renewed.orLater(sent);
    this.end = this.end.orLater(sent.plus(this.#trustedMs));
  }

  /**
   * @param {number} number
   * @param {number} graceMs
   */
  promise(number, graceMs) {
    if (number <= Math.max(this.heard, this.givenUp)) return;
    this.heard = number;
    this.#trustedMs = Math.max(this.#usualMs, graceMs * TRUSTED_SHARE_OF_GRACE);
    this.renew(this.#renewed);
  }

  /**
   * Returns to the TTL, given a successful renewal that was sent after a stream, which is still open, resumed.
   *
   * @param {Resumption} resumption
   * @param {Deadline} sent
   */
  giveUp({ promise, heardBefore }, sent) {
    const number = Math.max(promise, heardBefore);
    if (number <= this.givenUp || number < this.heard || sent.plus(this.#ttlMs / 3).passed) return;
    this.#trustedMs = this.#usualMs;
    this.end = sent.plus(this.#usualMs);
    this.givenUp = number;
  }
}

exports.Validity = Validity;
