'use strict';

const { FlomdError } = require('./errors.js');
const { Keeper } = require('./keeper.js');
const { Lease } = require('./lease.js');
const { Releaser } = require('./releaser.js');
const { duration } = require('./time.js');

/**
 * @import { Claim } from './lease.js'
 * @import { SendOptions, Transport } from './transport.js'
 */

/** What the locks of one client share. It owns the lease, and replaces it when it has ended or was given up. */
class Service {
  /** @type {Lease | undefined} */
  #lease;
  /** @type {Promise<Lease> | undefined} */
  #opening;
  /** @type {Promise<void> | undefined} */
  #probing;
  /** @type {Map<string, Promise<unknown>>} */
  #turns = new Map();
  releaser = new Releaser();
  /** How long another caller of a scheduled job may take from its grant to its attempt. */
  attemptStartMs = 5000;
  /** Whether an unhandled error of a scheduled job fails the process. It must not fail a test that provokes one. */
  setsExitStatus = true;
  #name;
  #attaches;

  /**
   * @param {Transport} transport
   * @param {{ ttlMs: number, timeoutMs: number, searchMs: number, name: string, crashDetection: boolean }} options
   */
  constructor(transport, { ttlMs, timeoutMs, searchMs, name, crashDetection }) {
    this.transport = transport;
    this.ttlMs = ttlMs;
    this.timeoutMs = timeoutMs;
    this.searchMs = searchMs;
    this.#name = name;
    this.#attaches = crashDetection;
  }

  get lease() {
    return this.#lease;
  }

  /**
   * Gives the claim a number in a lease that is being renewed.
   *
   * @param {Claim} claim
   * @param {number} since
   */
  async register(claim, since) {
    const before = this.#lease;
    const lease = before?.isUsable ? before : await (this.#opening ??= this.#open(since));
    claim.number = ++lease.lastNumber;
    lease.waiting.set(claim.number, claim);
    await (lease.keeper ??= new Keeper(lease, this.#attaches)).started;
    return { lease, isNew: lease !== before };
  }

  /** @param {number} since */
  async #open(since) {
    try {
      this.#lease = await this.#newLease({ since });
      this.releaser.wake();
      return this.#lease;
    } finally {
      this.#opening = undefined;
    }
  }

  /** @param {SendOptions} options */
  async #newLease(options) {
    const lease = new Lease(this.transport, this.ttlMs, this.releaser);
    await lease.send('POST', '', { ttl: duration(this.ttlMs), name: this.#name }, options);
    return lease;
  }

  /**
   * Tries each server once for a surplus call, and rejects if the outage continues. Concurrent calls share one probe.
   * It bypasses the queues of the waiters. It opens a spare lease, which expires unused, because even a node without a
   * quorum would answer a query.
   */
  async probe() {
    await (this.#probing ??= this.#sendProbe());
    const { outage } = this.transport;
    if (outage.failure) throw outage.rejection(outage.failure);
  }

  async #sendProbe() {
    try {
      await this.#newLease({ urgent: true });
    } catch (error) {
      // The transport records the outcome.
      if (!(error instanceof FlomdError)) throw error;
    } finally {
      this.#probing = undefined;
    }
  }

  /**
   * Sends the first attempts for one name one after the other, so that calls are granted in their order.
   *
   * @template T
   * @param {string} label
   * @param {() => Promise<T>} attempt
   */
  async inTurn(label, attempt) {
    const turn = this.#turns.get(label)?.then(attempt, attempt) ?? attempt();
    this.#turns.set(label, turn);
    try {
      return await turn;
    } finally {
      if (this.#turns.get(label) === turn) this.#turns.delete(label);
    }
  }
}

exports.Service = Service;
