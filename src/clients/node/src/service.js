'use strict';

const { FlomdError, LockLostError } = require('./errors.js');
const { Keeper } = require('./keeper.js');
const { Lease } = require('./lease.js');
const { timeInPeriod } = require('./period.js');
const { Releaser } = require('./releaser.js');
const { duration } = require('./time.js');

/**
 * @import { Claim } from './lease.js'
 * @import { SendOptions, Transport } from './transport.js'
 */

const DEFAULT_TTL_MS = 30_000;
// This lets a job survive a crash and prompt restart of the server.
const DEFAULT_JOB_TTL_MS = 120_000;

/**
 * What the locks of one client share. It owns the leases, and replaces each when it has ended or was given up. Unless
 * the application states a TTL, infrequent jobs have a second lease with a longer one.
 */
class Service {
  /** @type {Map<number, Lease>} by their TTLs */
  #leases = new Map();
  /** @type {Map<number, Promise<Lease>>} */
  #openings = new Map();
  /** @type {Promise<void> | undefined} */
  #probing;
  /** @type {Map<string, Promise<unknown>>} */
  #turns = new Map();
  releaser = new Releaser();
  /** The calendar of scheduled jobs. */
  timeInPeriod = timeInPeriod;
  /** Whether an unhandled error of a scheduled job fails the process. It must not fail a test that provokes one. */
  setsExitStatus = true;
  #ttlMs;
  #jobTtlMs;
  #name;
  #attaches;

  /**
   * @param {Transport} transport
   * @param {{ ttlMs?: number, timeoutMs: number, searchMs: number, name: string, crashDetection: boolean }} options
   */
  constructor(transport, { ttlMs, timeoutMs, searchMs, name, crashDetection }) {
    this.transport = transport;
    this.#ttlMs = ttlMs ?? DEFAULT_TTL_MS;
    this.#jobTtlMs = ttlMs ?? DEFAULT_JOB_TTL_MS;
    this.timeoutMs = timeoutMs;
    this.searchMs = searchMs;
    this.#name = name;
    this.#attaches = crashDetection;
  }

  get leases() {
    return [...this.#leases.values()];
  }

  get hasOrphans() {
    return this.releaser.hasWork || this.leases.some(({ orphans }) => orphans.size > 0);
  }

  /**
   * Chooses the lease of a request. A caller that holds a lock stays on that lock's lease.
   *
   * @param {Claim} claim
   * @param {boolean} needsLongLease
   */
  ttlFor(claim, needsLongLease) {
    const [usual, other] = needsLongLease ? [this.#jobTtlMs, this.#ttlMs] : [this.#ttlMs, this.#jobTtlMs];
    return other !== usual && this.#leases.get(other)?.isHeldByCallerOf(claim) ? other : usual;
  }

  /**
   * Sends the releases that no server has confirmed.
   *
   * @param {SendOptions} options
   */
  async deliver(options) {
    for (const lease of this.leases) {
      await lease.deliver(options).catch((error) => {
        // A loss means that the lease has ended, and its locks with it.
        if (!(error instanceof LockLostError)) throw error;
      });
    }
    await this.releaser.deliver(options);
  }

  /**
   * Gives the claim a number in a lease that is being renewed.
   *
   * @param {Claim} claim
   * @param {number} ttlMs
   * @param {number} since
   */
  async register(claim, ttlMs, since) {
    const before = this.#leases.get(ttlMs);
    const lease = before?.isUsable ? before : await (this.#openings.get(ttlMs) ?? this.#open(ttlMs, since));
    claim.number = ++lease.lastNumber;
    lease.waiting.set(claim.number, claim);
    await (lease.keeper ??= new Keeper(lease, this.#attaches)).started;
    return { lease, isNew: lease !== before };
  }

  /**
   * @param {number} ttlMs
   * @param {number} since
   */
  #open(ttlMs, since) {
    const opening = this.#newLease(ttlMs, { since })
      .then((lease) => {
        this.#leases.set(ttlMs, lease);
        this.releaser.wake();
        return lease;
      })
      .finally(() => this.#openings.delete(ttlMs));
    this.#openings.set(ttlMs, opening);
    return opening;
  }

  /**
   * @param {number} ttlMs
   * @param {SendOptions} options
   */
  async #newLease(ttlMs, options) {
    const lease = new Lease(this.transport, ttlMs, this.releaser);
    await lease.send('POST', '', { ttl: duration(ttlMs), name: this.#name }, options);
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
      await this.#newLease(this.#ttlMs, { urgent: true });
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

exports.DEFAULT_TTL_MS = DEFAULT_TTL_MS;
exports.Service = Service;
