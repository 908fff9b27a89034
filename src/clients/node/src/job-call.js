'use strict';

const { randomUUID } = require('./builtins.js').crypto;
const { setTimeout: sleep } = require('./builtins.js').timersPromises;
const {
  FlomdError,
  JobFailedError,
  LockBusyError,
  LockLostError,
  RefusedError,
  UnavailableError,
  quote,
} = require('./errors.js');
const { QUIET_MS } = require('./request.js');
const { Deadline, backoffMs, clocks, duration } = require('./time.js');

/**
 * @import { HeldLock } from './held.js'
 * @import { Lease } from './lease.js'
 * @import { Service } from './service.js'
 * @import { SendOptions } from './transport.js'
 */

/** @typedef {{ lock: HeldLock, lease: Lease, number: number, owner: string }} Acquired */

// The exit status that is recorded for work that has thrown.
const THROWN = 1;
// These refusals come from the server's state. Every other one means that the settings are wrong.
const PASSING_REFUSALS = ['at-limit', 'too-many-leases', 'job-refused', 'fault'];

/**
 * One call of a scheduled job. It asks whether the run is due, takes the lock, begins an attempt, and reports its
 * outcome before the release. Work that has lost its lock reports nothing, because it may have returned early. The
 * server records the loss.
 */
class JobCall {
  #service;
  #parameters;
  #signal;
  #subject;
  #searchEnd;
  #began = clocks.monotonic();
  /** @type {Lease | undefined} the lease that has got the job's lock; a question before that needs none */
  #lease;
  #lockNumber = 0;
  /** @type {{ state?: string, run?: string, detail?: string, holder?: unknown, warning?: string }} */
  #answer = {};
  /** @type {unknown} what the work has thrown while it had its lock */
  #errorOfWork;

  /**
   * @param {Service} service
   * @param {{ resource: string }} parameters
   * @param {AbortSignal | undefined} signal
   */
  constructor(service, parameters, signal) {
    this.#service = service;
    this.#parameters = parameters;
    this.#signal = signal;
    this.#subject = `the job ${quote(parameters.resource)}`;
    this.#searchEnd = new Deadline(Math.max(service.timeoutMs, service.searchMs));
  }

  /**
   * Returns the lock, or undefined if the call is skipped.
   *
   * @param {() => Promise<Acquired>} acquire does not wait for a busy lock
   * @param {number} waitMs how long an earlier run or another holder may keep the run from starting
   */
  async acquireIfDue(acquire, waitMs = this.#service.attemptStartMs) {
    let busy;
    for (let failures = 0, busyMs = 0; ; failures++) {
      // After an outage, this question can overtake the report of an earlier run that has ended.
      if (!['due', 'overrun'].includes(await this.#ask('check', busyMs < waitMs))) break;
      if (busy && busyMs >= waitMs) {
        warn(`${this.#describe()}, but this call is skipped because ${busy}; set waitMs to wait longer`);
        break;
      }
      const pauseMs = backoffMs(failures);
      try {
        const acquired = await acquire();
        this.#lease = acquired.lease;
        this.#lockNumber = acquired.number;
        return acquired;
      } catch (error) {
        if (error instanceof LockBusyError) [busy, busyMs] = [error.message, busyMs + pauseMs];
        else if (!(error instanceof UnavailableError) || this.#searchEnd.passed) throw error;
      }
      await sleep(pauseMs);
    }
    return undefined;
  }

  /**
   * Runs the work and reports its outcome, unless another caller has got there first.
   *
   * @template T
   * @param {HeldLock} lock
   * @param {() => Promise<T>} work
   */
  async attempt(lock, work) {
    if (!(await this.#begin(lock))) return undefined;
    let result;
    try {
      result = await work();
      lock.signal.throwIfAborted();
    } catch (error) {
      if (!lock.signal.aborted) {
        this.#errorOfWork = error;
        await this.#report('end', THROWN);
      }
      throw error;
    }
    await this.#report('end', 0);
    return result;
  }

  /**
   * Passes on an error that has ended the call. Many schedulers leave a rejection unhandled, which would end the
   * application, so the only errors of flomd that are thrown are those that no later call could avoid.
   *
   * @param {unknown} error
   * @param {((error: FlomdError) => unknown) | undefined} onError
   */
  async handle(error, onError) {
    const isOfWork = error === this.#errorOfWork;
    const warnOf = (/** @type {Error} */ ending) => {
      warn(`a call of ${quote(this.#parameters.resource)} has ended with ${ending}`);
      if (this.#service.setsExitStatus) process.exitCode ||= 1;
    };
    if (error instanceof RefusedError && !PASSING_REFUSALS.includes(error.type ?? '')) throw error;
    if (error instanceof FlomdError && !isOfWork) return (onError ?? warnOf)(error);
    if (!(this.#signal?.aborted && [error, Object(error).cause].includes(this.#signal.reason))) throw error;
    const message = `${this.#subject} was aborted ${isOfWork ? 'during' : 'before'} its work`;
    const abort = Object.assign(new FlomdError(message, { reason: 'aborted' }), { cause: error });
    return onError || isOfWork ? (onError ?? warnOf)(abort) : undefined;
  }

  /** @param {HeldLock} lock */
  async #begin(lock) {
    try {
      const state = await this.#ask('begin');
      if (state === 'due')
        throw new LockLostError(`${this.#subject}: the lock was lost before the job could start`, {
          reason: 'revoked',
        });
      if (state === 'started') lock.signal.throwIfAborted();
      return state === 'started';
    } catch (error) {
      // The server may have stored the beginning. If it has not, it refuses this.
      await this.#report('cancel');
      throw error;
    }
  }

  /**
   * Sends a report. If no server takes it in time, the lease delivers it before it releases the lock. A failure is only
   * a warning, because it would hide the work's result, and could cause a retry of finished work.
   *
   * @param {'end' | 'cancel'} step
   * @param {number} [status]
   */
  async #report(step, status) {
    const outcome = `${this.#subject}: the outcome of the run for ${this.#answer.run}`;
    const dropIfFinal = (/** @type {Error} */ error) => {
      if (error instanceof UnavailableError || !(error instanceof FlomdError)) throw error;
      if (step === 'end') warn(`${outcome} was not stored, so it may count as lost: ${error}`);
    };
    try {
      await (step === 'end' ? this.#send(step, status) : this.#sendOnce(step)).catch(dropIfFinal);
    } catch (error) {
      if (step === 'end') warn(`${outcome} is not stored yet: ${error}; retrying in the background`);
      this.#lease?.reports.set(this.#lockNumber, {
        label: quote(this.#parameters.resource),
        send: (options) => this.#sendOnce(step, status, options).catch(dropIfFinal),
      });
    }
  }

  #retryEnd() {
    const { timeoutMs, searchMs } = this.#service;
    return this.#lease
      ? new Deadline(Math.max(timeoutMs, searchMs)).orLater(this.#lease.validity.end)
      : this.#searchEnd;
  }

  /**
   * Returns the state in the answer, unless it is an error.
   *
   * @param {string} step
   */
  async #ask(step, acceptsOverrun = false) {
    this.#signal?.throwIfAborted();
    await this.#send(step).finally(() => this.#signal?.throwIfAborted());
    const { state = '', run, detail, warning } = this.#answer;
    const problem = { reason: state, detail };
    if (state === 'failed')
      throw new JobFailedError(`${this.#describe()}; another attempt needs more retries`, problem);
    if (state === 'overrun' && !acceptsOverrun)
      throw new JobFailedError(`${this.#describe()}, so the run for ${run} cannot start`, problem);
    if (state === 'late') throw new UnavailableError(this.#describe(), problem);
    if (!['due', 'started', 'running', 'succeeded', 'overrun'].includes(state))
      throw new RefusedError(`unexpected response: ${quote(this.#answer)}`);
    if (warning) warn(`${this.#describe()}; ${warning}`);
    return state;
  }

  /**
   * Repeats a message while no server answers, unless the call was told to stop.
   *
   * @param {string} step
   * @param {number} [status]
   */
  async #send(step, status) {
    const { transport } = this.#service;
    const end = this.#retryEnd();
    const quietEnd = new Deadline(QUIET_MS);
    for (let failures = 0; ; failures++) {
      try {
        return await this.#sendOnce(step, status);
      } catch (error) {
        if (!(error instanceof UnavailableError) || end.passed || this.#signal?.aborted) throw error;
        if (quietEnd.passed && !this.#service.lease?.validity.excusesOutage && transport.outage.claimWarning())
          warn(
            `${this.#subject} is waiting: ${error.message}; retrying for up to ${Math.ceil(end.remainingMs / 1000)} s more`,
          );
      }
      await sleep(backoffMs(failures));
    }
  }

  /**
   * Bypasses Lease.send(), because these messages renew nothing, and a report must arrive even after a loss.
   *
   * @param {string} step
   * @param {number} [status]
   * @param {SendOptions} [options]
   */
  async #sendOnce(step, status, options) {
    const parameters = { ...this.#parameters, elapsed: duration(clocks.monotonic() - this.#began), status };
    const secret = this.#lease?.secret ?? randomUUID();
    this.#answer = await this.#service.transport.send('POST', `/job/${step}`, secret, parameters, options);
  }

  #describe() {
    const { detail, holder } = this.#answer;
    return `${this.#subject}: ${detail}${holder ? ` (${quote(holder)})` : ''}`;
  }
}

/** @param {string} message */
function warn(message) {
  process.emitWarning(message, 'FlomdWarning');
}

exports.JobCall = JobCall;
