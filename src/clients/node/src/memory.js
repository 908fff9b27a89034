'use strict';

const { errorOf, quote } = require('./errors.js');
const { MemoryJobs, invalid } = require('./memory-jobs.js');
const { Deadline } = require('./time.js');
const { Transport } = require('./transport.js');

/** @import { Message } from './memory-jobs.js' */

/**
 * A request, which waits until it has a token. The lock of another client has no secret and no number.
 *
 * @typedef {{ secret: string, number: number, names: string[], client: string, reason?: string, shared: boolean, owner?: string, token: number,
 *   holdMs: number, end: Deadline }} Entry
 */

/**
 * @typedef {{ kind: string, resource: string | string[], mode?: string, wait?: string, hold?: string, keep?: string,
 *   priority?: number, reason?: string, owner?: string, ttl?: string }} Given
 */

const MAX_REASON_LENGTH = 200;

/** The part of the lease API that FakeClient supports, answered from memory. */
class MemoryTransport extends Transport {
  /** @type {Set<Entry>} in the order of the requests */
  #entries = new Set();
  jobs = new MemoryJobs();
  #lastToken = 0;
  /** @type {Map<string | undefined, string>} the secret of the lease for each TTL */
  #secrets = new Map();
  #client;
  #wake;

  /**
   * @param {string} client
   * @param {(entry: Entry) => void} wake
   */
  constructor(client, wake) {
    super(['http://memory.invalid'], undefined, undefined, 1000);
    this.#client = client;
    this.#wake = wake;
  }

  /** @returns {never} */
  get servers() {
    throw new Error('a table in memory has no event stream and no worker thread');
  }

  /** @type {Transport['send']} */
  async send(method, path, secret, parameters) {
    const given = /** @type {Given} */ (parameters);
    this.#advance();
    if (path === '/holder') return { holder: this.#holder(this.#entryOf(given)) };
    if (path.startsWith('/job/')) return this.#tellJob(path.slice('/job/'.length), /** @type {Message} */ (parameters));
    if (method === 'POST') {
      // The table has one lease for each TTL, so a new one makes the previous one expire.
      this.#remove((entry) => entry.secret === this.#secrets.get(given.ttl));
      this.#secrets.set(given.ttl, secret);
    } else if (![...this.#secrets.values()].includes(secret))
      throw errorOf({ type: 'lease-over', detail: 'the lease has expired' });
    if (!path && method === 'DELETE') this.#remove((entry) => entry.secret === secret);
    const own = [...this.#entries].filter((entry) => entry.secret === secret);
    const numbers = (/** @type {boolean} */ isHeld) =>
      own.filter(({ token }) => token > 0 === isHeld).map(({ number }) => number);
    if (!path) return { held: numbers(true), waiting: numbers(false) };
    const number = Number(path.split('/').at(-1));
    const known = own.find((entry) => entry.number === number);
    if (method === 'PUT') return this.#acquire(known ?? { ...this.#entryOf(given), secret, number }, given);
    this.#remove((entry) => entry === known);
    this.#advance();
    return { state: 'free' };
  }

  /**
   * @param {string} resource
   * @param {string} client
   * @param {string | undefined} reason
   */
  occupy(resource, client, reason) {
    this.#advance();
    const entry = { ...this.#entryOf({ kind: 'lock', resource, reason }), client, token: 1 };
    if (this.#holder(entry)) throw this.#refusal(entry, 'busy');
    this.#entries.add(entry);
  }

  /** @param {string} text */
  vacate(text) {
    if (this.#remove(({ secret, names }) => !secret && names[0] === nameOf(text)).length === 0)
      throw new Error(`the lock ${quote(text)} was not made busy`);
    this.#advance();
  }

  /** @param {string} text */
  revoke(text) {
    const revoked = this.#remove(({ secret, token, names }) => !!secret && token > 0 && names.includes(nameOf(text)));
    if (revoked.length === 0) throw new Error(`this client does not hold the lock ${quote(text)}`);
    return revoked;
  }

  reset() {
    this.#advance();
    this.jobs.reset();
  }

  /** @param {string} text */
  outcomes(text) {
    this.#advance();
    return this.jobs.outcomes(nameOf(text));
  }

  /**
   * @param {string} step
   * @param {Message} message
   */
  #tellJob(step, message) {
    const name = nameOf(message.resource);
    const lock = [...this.#entries].find(({ token, names }) => token > 0 && names.includes(name));
    return this.jobs.answer(step, name, message, () => !!lock?.secret && this.#entries.has(lock));
  }

  /**
   * @param {Entry} entry
   * @param {Given} given
   */
  #acquire(entry, given) {
    if (!(millis(given.hold) > 0)) throw invalid('hold', given.hold, 'at least 1ms');
    this.#entries.add(entry);
    this.#advance();
    if (entry.token) {
      entry.end = entry.end.orLater(new Deadline(millis(given.hold)));
      return { state: 'held', token: String(entry.token) };
    }
    const isOver = entry.end.passed;
    if (!isOver && !this.#isDeadlocked(entry)) return { state: 'waiting', holder: this.#holder(entry) };
    this.#entries.delete(entry);
    if (!isOver) throw this.#refusal(entry, 'deadlock');
    throw this.#refusal(entry, given.wait === '0ms' ? 'busy' : 'timed-out');
  }

  /**
   * @param {Given} given
   * @returns {Entry}
   */
  #entryOf({ kind, resource, mode, wait, hold, keep, priority, reason, owner }) {
    if (kind !== 'lock' || keep || priority)
      throw new TypeError('a FakeClient has no semaphores, pools, keep times or priorities; use a server');
    if (typeof reason === 'string' && (!reason.trim() || reason.length > MAX_REASON_LENGTH))
      throw invalid('reason', reason, `1 to ${MAX_REASON_LENGTH} characters`);
    const names = [resource].flat().map(nameOf);
    const end = new Deadline(millis(wait));
    return {
      secret: '',
      number: 0,
      names,
      client: this.#client,
      reason,
      shared: mode === 'PR',
      owner,
      token: 0,
      holdMs: millis(hold),
      end,
    };
  }

  /** Ends the locks whose hold time is over, and grants what is free in the order of the requests. */
  #advance() {
    this.#remove(({ token, end }) => token > 0 && end.passed);
    for (const entry of this.#entries) {
      if (entry.token || this.#holder(entry)) continue;
      entry.token = ++this.#lastToken;
      entry.end = new Deadline(entry.holdMs);
      this.#wake(entry);
    }
  }

  /** @param {(entry: Entry) => boolean} matches */
  #remove(matches) {
    return [...this.#entries].filter((entry) => matches(entry) && this.#entries.delete(entry));
  }

  /** @param {Entry} entry */
  #isDeadlocked(entry) {
    const all = [...this.#entries];
    const awaited = new Set([entry]);
    for (const waiter of awaited) {
      for (const holder of all.filter((other) => blockedName(other, waiter))) {
        const nested = all.filter(({ token, owner }) => !token && owner?.startsWith(`${holder.owner}:`));
        if (nested.includes(entry)) return true;
        nested.forEach((other) => awaited.add(other));
      }
    }
    return false;
  }

  /** @param {Entry} entry */
  #holder(entry) {
    for (const other of this.#entries) {
      const resource = blockedName(other, entry);
      if (resource) return { resource, client: other.client, ...(other.reason && { reason: other.reason }) };
    }
    return undefined;
  }

  /**
   * @param {Entry} entry
   * @param {string} reason
   */
  #refusal(entry, reason) {
    return errorOf({
      type: 'busy',
      reason,
      detail: `the request was refused (${reason})`,
      holder: this.#holder(entry),
    });
  }
}

/**
 * @param {Entry} holder
 * @param {Entry} waiter
 */
function blockedName(holder, waiter) {
  if (!holder.token || (holder.shared && waiter.shared)) return undefined;
  return waiter.names.find((name) =>
    holder.names.some((own) => `${own}/`.startsWith(`${name}/`) || name.startsWith(`${own}/`)),
  );
}

/** @param {string} text */
function nameOf(text) {
  if (!text) throw errorOf({ type: 'bad-parameter', parameter: 'resource', detail: 'a name must not be empty' });
  if (/^([A-Za-z][A-Za-z0-9]*|(\/[^/\\\p{Cc}]+)+)$/u.test(text)) return text;
  return `/${text.replace(/[%/\\\p{Cc}]/gu, encodeURIComponent)}`;
}

/** @param {string | undefined} duration */
function millis(duration = 'forever') {
  return duration === 'forever' ? Infinity : parseInt(duration);
}

exports.MemoryTransport = MemoryTransport;
