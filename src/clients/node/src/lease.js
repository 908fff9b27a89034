'use strict';

const { randomUUID } = require('node:crypto');
const { LockLostError } = require('./errors.js');
const { Deadline, SAFETY_MARGIN } = require('./time.js');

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
  #validity = new Deadline(0);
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
  }

  get validity() {
    this.#prolong(this.courier?.receive());
    return this.#validity;
  }

  get isUsable() {
    return !this.isOver && (this.keeper !== undefined || !this.validity.passed);
  }

  /** Returns what the success of a request proves: that the lease was renewed, at the earliest when it was sent. */
  nextValidity() {
    return new Deadline(this.ttlMs * (1 - SAFETY_MARGIN));
  }

  /**
   * @param {string} method
   * @param {string} path
   * @param {object} [parameters]
   * @param {SendOptions} [options]
   */
  async send(method, path, parameters, options) {
    const validity = this.nextValidity();
    try {
      const answer = await this.transport.send(method, path, this.secret, parameters, options);
      this.#prolong(validity);
      return answer;
    } catch (error) {
      if (error instanceof LockLostError && error.reason === 'lease-over') this.end(error.detail);
      throw error;
    }
  }

  /** @param {Deadline | undefined} validity */
  #prolong(validity) {
    if (validity && validity.remainingMs > this.#validity.remainingMs) this.#validity = validity;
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
    if (claim.hold.passed) {
      this.lose(claim.number, 'expired', 'its hold time has expired');
    } else if (this.validity.passed) {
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
