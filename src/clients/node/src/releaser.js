'use strict';

const { clearTimeout, setTimeout } = require('./builtins.js').timers;
const { LockLostError, RefusedError } = require('./errors.js');

/**
 * @import { Lease } from './lease.js'
 * @import { SendOptions } from './transport.js'
 */

const RETRY_MS = 1000;
// Beyond this number, the oldest lease is left to expire.
const MAX_LEASES = 16;

/**
 * Delivers the releases of leases that are no longer renewed. It tries until a server answers, because no lease expires
 * while its server is stopped.
 */
class Releaser {
  /** @type {Lease[]} */
  #leases = [];
  /** @type {NodeJS.Timeout | undefined} present during the pause between two attempts */
  #timer;

  /** @param {Lease} lease */
  add(lease) {
    if (!this.hasWork) this.#attemptAfter(0);
    if (!this.#leases.includes(lease)) this.#leases = [...this.#leases, lease].slice(-MAX_LEASES);
  }

  get hasWork() {
    return this.#leases.length > 0;
  }

  /** Skips the pause, because a server has answered. */
  wake() {
    if (this.#timer) this.#attemptAfter(0);
  }

  /**
   * Tries each lease once, and rejects as soon as no server answers.
   *
   * @param {SendOptions} options
   */
  async deliver(options) {
    for (const lease of this.#leases) {
      await lease.deliver(options).catch((error) => {
        // These concern only one lease.
        if (!(error instanceof LockLostError || error instanceof RefusedError)) throw error;
      });
    }
  }

  /** @param {number} ms */
  #attemptAfter(ms) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#attempt(), ms).unref();
  }

  async #attempt() {
    this.#timer = undefined;
    await this.deliver({ background: true }).catch(() => {});
    this.#leases = this.#leases.filter((lease) => lease.needsReleaser);
    if (this.hasWork) this.#attemptAfter(RETRY_MS);
  }
}

exports.Releaser = Releaser;
