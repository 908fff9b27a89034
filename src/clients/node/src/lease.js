'use strict';

const { randomUUID } = require('./builtins.js').crypto;
const { LockLostError } = require('./errors.js');
const { Deadline } = require('./time.js');
const { Validity } = require('./validity.js');

/**
 * @import { Courier } from './courier.js'
 * @import { Keeper } from './keeper.js'
 * @import { SendOptions, Transport } from './transport.js'
 */

/** The state of one request, from its registration until its release. */
class Claim {
  number = 0;
  /** When the lock expires. After a loss, when it is released even if its holder never does that. */
  hold = new Deadline(Infinity);
  controller = new AbortController();
  /** @type {LockLostError | undefined} */
  loss;
  /** Whether a notice of a loss has arrived while the request was under way. */
  isOvertaken = false;
  /** Makes a waiting caller repeat its request. */
  wake = () => {};

  /** @param {string} label */
  constructor(label) {
    this.label = label;
  }

  /**
   * @param {string} reason
   * @param {string} explanation
   * @param {string} [detail]
   */
  lostError(reason, explanation, detail) {
    return new LockLostError(`the lock ${this.label} was lost: ${explanation}`, { reason, detail });
  }
}

/** The client's view of its lease, and of the requests in it. */
class Lease {
  secret = randomUUID();
  #validity;
  /** @type {Map<number, Claim>} */
  waiting = new Map();
  /** @type {Map<number, Claim>} */
  held = new Map();
  /** @type {Map<number, Claim>} lost locks that their holders have not released yet */
  stopping = new Map();
  /** @type {Set<number>} finished requests whose release no server has confirmed */
  orphans = new Set();
  /** @type {Keeper | undefined} absent while the lease is idle */
  keeper;
  /** @type {Courier | undefined} */
  courier;
  /** @type {string | undefined} */
  lastFailure;
  /** @type {number | undefined} absent if the server supports unlimited waits and owners, which 1.0.0 does not */
  maxWaitMs;
  /** The number of releases that are under way. */
  releasing = 0;
  lastNumber = 0;
  attachments = 0;
  isOver = false;

  /**
   * @param {Transport} transport
   * @param {number} ttlMs
   */
  constructor(transport, ttlMs) {
    this.transport = transport;
    this.ttlMs = ttlMs;
    this.#validity = new Validity(ttlMs);
  }

  get validity() {
    const sent = this.courier?.receive();
    if (sent) this.#validity.renew(sent);
    return this.#validity;
  }

  get isUsable() {
    // A lease with orphans is tried again, because a server that was paused may still hold their locks.
    return !this.isOver && (this.keeper !== undefined || this.orphans.size > 0 || !this.validity.end.passed);
  }

  /** Whether the server has announced its stop, and no other one answers. */
  get awaitsRestart() {
    return this.lastFailure !== undefined && this.#validity.isPromised;
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {object} [parameters]
   * @param {SendOptions} [options]
   */
  async send(method, path, parameters, options) {
    const sent = new Deadline(0);
    try {
      const answer = await this.transport.send(method, path, this.secret, parameters, options);
      this.#validity.renew(sent);
      return answer;
    } catch (error) {
      if (error instanceof LockLostError && error.reason === 'lease-over') this.end(error.detail);
      throw error;
    }
  }

  /** @param {SendOptions} options */
  async releaseOrphans(options) {
    for (const number of [...this.orphans]) {
      if (this.orphans.has(number)) await this.send('DELETE', `/locks/${number}`, undefined, options);
      this.orphans.delete(number);
    }
  }

  /** @param {number} number */
  remove(number) {
    for (const claims of [this.waiting, this.held, this.stopping]) claims.delete(number);
  }

  /**
   * Leaves the release to the renewer.
   *
   * @param {number} number
   */
  abandon(number) {
    this.remove(number);
    this.orphans.add(number);
  }

  /**
   * Reads the clocks, and returns the loss if there is one.
   *
   * @param {Claim} claim
   */
  check(claim) {
    // A promise may have arrived while the event loop was blocked or the process was suspended.
    if (this.validity.end.passed) this.keeper?.stream.catchUp();
    if (claim.hold.passed) {
      this.lose(claim.number, 'expired', 'its hold time has expired');
    } else if (this.validity.end.passed) {
      const cause = this.lastFailure ?? 'the event loop may have been blocked, or the process suspended';
      this.lose(claim.number, 'not-renewed', `its lease was not renewed in time (${cause})`);
    }
    return claim.loss;
  }

  /**
   * @param {number} number
   * @param {string} reason
   * @param {string} explanation
   * @param {string} [detail]
   */
  lose(number, reason, explanation, detail) {
    const waiter = this.waiting.get(number);
    if (waiter) {
      waiter.isOvertaken = true;
      waiter.wake();
    }
    const claim = this.held.get(number);
    if (!claim) return;
    this.held.delete(number);
    this.stopping.set(number, claim);
    claim.hold = new Deadline(this.ttlMs);
    claim.loss = claim.lostError(reason, explanation, detail);
    claim.controller.abort(claim.loss);
  }

  /** @param {string | undefined} detail */
  end(detail) {
    if (this.isOver) return;
    this.isOver = true;
    for (const number of [...this.held.keys(), ...this.waiting.keys()])
      this.lose(number, 'lease-over', 'the server no longer has the lease', detail);
  }
}

exports.Claim = Claim;
exports.Lease = Lease;
