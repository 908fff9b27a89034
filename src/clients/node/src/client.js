'use strict';

const { readFileSync } = require('./builtins.js').fs;
const { hostname, userInfo } = require('./builtins.js').os;
const { basename } = require('./builtins.js').path;
const { types } = require('./builtins.js').util;
const { newOwner, runBlock } = require('./blocks.js');
const { cancellable } = require('./cancellation.js');
const { quote } = require('./errors.js');
const { HeldLock } = require('./held.js');
const { JobCall } = require('./job-call.js');
const { jobParameters } = require('./job-parameters.js');
const { Request } = require('./request.js');
const { RunningJobs } = require('./running.js');
const { DEFAULT_TTL_MS, Service } = require('./service.js');
const { duration } = require('./time.js');
const { MAX_STOP_MS, Transport } = require('./transport.js');

/**
 * @import * as api from './api.js'
 * @import { JobWait } from './job-wait.js'
 */

const DEFAULT_URL = 'http://127.0.0.1:8080';
// How long a new request that may wait searches for a server. This outlasts the grace time of a restart.
const DEFAULT_SEARCH_MS = 360_000;
// The longest time that one server may take to answer, before the next one is tried.
const MAX_RESPONSE_MS = 5000;
const DEFAULT_DEADLOCK_AFTER_MS = 10_000;
// The key of an internal option, with which a FakeClient passes its own Service.
const SERVICE = Symbol('service');

/**
 * The entry point of the library. Its documentation is in api.d.ts.
 *
 * @implements {api.Client}
 */
class Client {
  /** @type {Service} */
  #service;
  #jobs = new RunningJobs();

  /**
   * @param {string | readonly string[]} [url]
   * @param {api.ClientOptions & { [SERVICE]?: Service }} [options]
   */
  constructor(url = process.env.FLOM_URL || DEFAULT_URL, options = {}) {
    if (options[SERVICE]) {
      this.#service = options[SERVICE];
      return;
    }
    const { FLOM_TOKEN, FLOM_CA_FILE } = process.env;
    const {
      token = FLOM_TOKEN,
      caFile = FLOM_CA_FILE,
      ttlMs = DEFAULT_TTL_MS,
      timeoutMs = 10_000,
      name,
      stopTimeMs = 5000,
      crashDetection = false,
      maxOutageWaiters,
      ...unknown
    } = options;
    rejectUnknown(unknown);
    if (typeof url !== 'string' && !Array.isArray(url))
      throw new TypeError('the first argument must be a URL, an array of URLs or undefined');
    if (!(Number.isFinite(ttlMs) && ttlMs > 0 && timeoutMs > 0)) {
      throw new RangeError(`ttlMs and timeoutMs must be positive numbers, not ${ttlMs} and ${timeoutMs}`);
    }
    if (!(Number.isFinite(stopTimeMs) && stopTimeMs >= 0 && stopTimeMs <= MAX_STOP_MS))
      throw new RangeError(`stopTimeMs must be a number between 0 and ${MAX_STOP_MS}, not ${stopTimeMs}`);
    const urls = typeof url === 'string' ? url.split(',') : url;
    const transport = new Transport(
      urls,
      token,
      caFile ? readAuthorities(caFile) : undefined,
      Math.min(ttlMs / 6, timeoutMs, MAX_RESPONSE_MS),
      maxOutageWaiters,
      stopTimeMs,
    );
    this.#service = new Service(transport, {
      ttlMs: options.ttlMs,
      timeoutMs,
      searchMs: options.timeoutMs === undefined ? DEFAULT_SEARCH_MS : 0,
      name: name ?? describeProcess(),
      crashDetection,
    });
  }

  /**
   * @template T
   * @param {api.Resource} resource
   * @param {api.LockOptions | ((lock: api.HeldLock) => T | PromiseLike<T>)} options
   * @param {(lock: api.HeldLock) => T | PromiseLike<T>} [callback]
   * @returns {Promise<T>}
   */
  async withLock(resource, options, callback) {
    if (typeof options === 'function' && callback === undefined) return this.withLock(resource, {}, options);
    if (typeof options === 'function' || typeof callback !== 'function')
      throw new TypeError('the last argument must be the callback');
    const { lock, owner } = await this.#acquire(resource, options, await newOwner());
    const result = await releasingOnError(lock, () => runCallback(lock, owner, callback));
    await lock.release();
    return result;
  }

  /**
   * @template T
   * @param {string} name
   * @param {string | null} period
   * @param {api.JobOptions | ((lock: api.HeldLock) => T | PromiseLike<T>)} options
   * @param {(lock: api.HeldLock) => T | PromiseLike<T>} [work]
   * @returns {Promise<T | undefined>}
   */
  async oncePer(name, period, options = {}, work) {
    if (typeof options === 'function' && work === undefined) return this.oncePer(name, period, {}, options);
    if (typeof options !== 'object' || typeof work !== 'function')
      throw new TypeError('the arguments must be a name, a period, an optional object with options, and the callback');
    if (types.isGeneratorFunction(/** @type {unknown} */ (work)))
      throw new TypeError('the callback is a generator function, whose work would run after the job has ended');
    const { timezone, runId, retries, overdueAfterMs, waitMs, holdMs, reason, signal, onError, ...unknown } = options;
    rejectUnknown(unknown);
    if (waitMs !== undefined && !(Number.isFinite(waitMs) && waitMs >= 0))
      throw new RangeError(`waitMs must be a finite number that is not negative, not ${waitMs}`);
    if (onError !== undefined && typeof onError !== 'function')
      throw new TypeError(`onError must be a function, not ${quote(onError)}`);
    const parameters = jobParameters(name, period, { timezone, runId, retries, overdueAfterMs });
    const call = new JobCall(this.#service, parameters, signal);
    const caller = await newOwner();
    try {
      const acquired = await call.acquireIfDue(
        (wait) => this.#acquire(name, { waitMs: waitMs === 0 ? 0 : Infinity, holdMs, reason, signal }, caller, wait),
        waitMs,
      );
      if (!acquired) return undefined;
      const { lock, lease, owner } = acquired;
      const run = () => this.#jobs.run(lease.ttlMs, () => runCallback(lock, owner, work));
      const result = await releasingOnError(lock, () => call.attempt(lock, run));
      // A loss changes nothing once the work has succeeded or was skipped.
      await lock.release().catch(() => {});
      return result;
    } catch (error) {
      await call.handle(error, onError);
      return undefined;
    }
  }

  /**
   * @param {api.Resource} resource
   * @param {api.LockOptions} [options]
   * @returns {Promise<api.HeldLock>}
   */
  async acquire(resource, options = {}) {
    return (await this.#acquire(resource, options, await newOwner())).lock;
  }

  /**
   * @param {api.Resource} resource
   * @param {{ shared?: boolean }} [options]
   */
  async holder(resource, { shared = false, ...unknown } = {}) {
    rejectUnknown(unknown);
    return (await this.#service.transport.send('POST', '/holder', '', parametersOf(resource, shared))).holder;
  }

  /**
   * @param {api.Resource} resource
   * @param {api.LockOptions | undefined} options
   * @param {string} owner
   * @param {JobWait} [jobWait]
   */
  async #acquire(resource, options = {}, owner, jobWait) {
    if (typeof options !== 'object')
      throw new TypeError(`the options must be an object, such as { waitMs: 5000 }, not ${quote(options)}`);
    const {
      waitMs = Infinity,
      holdMs,
      keepMs,
      shared = false,
      priority,
      reason,
      signal,
      deadlockAfterMs = DEFAULT_DEADLOCK_AFTER_MS,
      ...unknown
    } = options;
    rejectUnknown(unknown);
    requireTime('waitMs', waitMs);
    requireTime('deadlockAfterMs', deadlockAfterMs);
    const request = new Request(this.#service, {
      resource: parametersOf(resource, shared),
      options: { hold: duration(holdMs), keep: duration(keepMs), priority, reason },
      waitMs,
      holdMs: Number(holdMs ?? Infinity),
      deadlockAfterMs,
      owner,
      ttlMs: this.#jobs.ttlMs,
      jobWait,
    });
    const grant = await cancellable(signal, (cancelled) => request.run(cancelled));
    return { lock: new HeldLock(request, grant), lease: grant.lease, number: request.number, owner: request.owner };
  }
}

/**
 * @template T
 * @param {HeldLock} lock
 * @param {string} owner
 * @param {(lock: api.HeldLock) => T | PromiseLike<T>} callback
 */
async function runCallback(lock, owner, callback) {
  lock.signal.throwIfAborted();
  const result = await runBlock(owner, () => callback(lock));
  if (types.isGeneratorObject(result))
    throw new TypeError('the callback returned a generator, which would run without the lock; use acquire inside it');
  return result;
}

/**
 * @template T
 * @param {HeldLock} lock
 * @param {() => Promise<T>} body
 */
async function releasingOnError(lock, body) {
  try {
    return await body();
  } catch (error) {
    // The callback's error is often a consequence of the loss, so the loss comes first.
    await lock.release().catch((loss) => {
      throw loss === error || Object(error).cause === loss ? loss : Object.assign(loss, { cause: error });
    });
    throw error;
  }
}

/**
 * @param {api.Resource} resource
 * @param {boolean} shared
 */
function parametersOf(resource, shared) {
  if (typeof resource === 'string' || isTexts(resource)) return { kind: 'lock', resource, mode: shared ? 'PR' : 'EX' };
  if (shared) throw new TypeError('only plain locks can be shared');
  const { semaphore, pool } = Object(resource);
  if (typeof semaphore === 'string') {
    const { semaphore: text, permits, quantity, ...unknown } = /** @type {api.Semaphore} */ (resource);
    rejectUnknown(unknown);
    return { kind: 'semaphore', resource: `${text}[${permits}]`, quantity };
  }
  if (isTexts(pool) && /^[a-z0-9]*$/i.test(pool.join(''))) {
    const { pool: elements, quantity, element, ...unknown } = /** @type {api.Pool} */ (resource);
    rejectUnknown(unknown);
    return { kind: 'set', resource: elements.join('.'), quantity, element };
  }
  throw new TypeError(
    `a resource must be a string, an array of strings, a semaphore, or a pool of alphanumeric words such as "gpu0", not ${quote(resource)}`,
  );
}

/**
 * @param {unknown} value
 * @returns {value is readonly string[]}
 */
function isTexts(value) {
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}

/** @param {string} file */
function readAuthorities(file) {
  // PEM is ASCII, so this decodes UTF-16 and removes byte order marks, even in a concatenation of files.
  const pem = Buffer.from(readFileSync(file).filter((byte) => byte > 0 && byte < 0x80));
  if (!pem.includes('CERTIFICATE-----')) throw new TypeError(`${file} contains no PEM certificate (BEGIN CERTIFICATE)`);
  return pem;
}

/**
 * @param {string} option
 * @param {unknown} value
 */
function requireTime(option, value) {
  if (typeof value !== 'number' || !(value >= 0))
    throw new RangeError(`${option} must be a number of at least 0, not ${value}`);
}

/** @param {object} unknown */
function rejectUnknown(unknown) {
  const [option] = Object.keys(unknown);
  if (option) throw new TypeError(`unknown option ${quote(option)}`);
}

/** Describes this process in the form that the console understands: `user@host program[pid]`. */
function describeProcess() {
  let user;
  try {
    user = userInfo().username;
  } catch {
    user = '?';
  }
  const program = basename(process.argv[1] ?? 'node');
  return `${user.slice(0, 20)}@${hostname().slice(0, 40)} ${program.slice(0, 25)}[${process.pid}]`;
}

exports.Client = Client;
exports.SERVICE = SERVICE;
exports.describeProcess = describeProcess;
exports.rejectUnknown = rejectUnknown;
