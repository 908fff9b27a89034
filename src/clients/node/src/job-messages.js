'use strict';

const { randomUUID } = require('./builtins.js').crypto;
const { setTimeout: sleep } = require('./builtins.js').timersPromises;
const { FlomdError, JobFailedError, RefusedError, UnavailableError, quote } = require('./errors.js');
const { QUIET_MS } = require('./request.js');
const { Deadline, backoffMs, clocks, duration } = require('./time.js');

/**
 * @import { jobParameters } from './job-parameters.js'
 * @import { Lease } from './lease.js'
 * @import { Service } from './service.js'
 * @import { SendOptions } from './transport.js'
 */

/** Sends the questions and reports of one call of a scheduled job, and repeats them while no server answers. */
class JobMessages {
  #signal;
  #began = clocks.monotonic();
  #searchBegan = new Deadline(0);
  #failedRoundMs = 0;
  /** @type {{ lease: Lease, number: number } | undefined} the job's lock; a question before that needs no lease */
  lock;
  /**
   * The latest answer.
   *
   * @type {{
   *   state?: string, run?: string, detail?: string, holder?: unknown, warning?: string, paused?: boolean,
   *   leftMillis?: number,
   * }}
   */
  answer = {};

  /**
   * @param {Service} service
   * @param {ReturnType<typeof jobParameters>} parameters
   * @param {AbortSignal | undefined} signal
   */
  constructor(service, parameters, signal) {
    this.service = service;
    this.parameters = parameters;
    this.subject = `the job ${quote(parameters.resource)}`;
    this.#signal = signal;
    /** Says for how many more milliseconds the call may wait in its period. */
    this.periodLeftMs = service.timeInPeriod(parameters);
  }

  /** How much longer the call may wait for a server before it has the lock. */
  get searchLeftMs() {
    const { timeoutMs, searchMs } = this.service;
    const searchedMs = -this.#searchBegan.remainingMs;
    // A round at silent servers takes seconds, and must not outlast the period either.
    const lastRoundMs = this.periodLeftMs() - this.#failedRoundMs;
    return Math.max(timeoutMs - searchedMs, Math.min(searchMs - searchedMs, lastRoundMs));
  }

  restartSearch() {
    this.#searchBegan = new Deadline(0);
  }

  /** @param {'check' | 'begin'} step */
  async ask(step) {
    this.#signal?.throwIfAborted();
    await this.#send(step).finally(() => this.#signal?.throwIfAborted());
  }

  /** Returns the state in the latest answer, unless it is an error. */
  state() {
    const { state = '', run, detail, warning } = this.answer;
    const problem = { reason: state, detail };
    if (state === 'failed') throw new JobFailedError(`${this.describe()}; another attempt needs more retries`, problem);
    if (state === 'overrun')
      throw new JobFailedError(`${this.describe()}, so the run for ${run} cannot start`, problem);
    // The success may not have done this caller's work.
    if (state === 'succeeded' && warning) throw new JobFailedError(`${this.describe()}; ${warning}`, problem);
    if (state === 'late') throw new UnavailableError(this.describe(), problem);
    if (!['due', 'started', 'running', 'succeeded'].includes(state))
      throw new RefusedError(`unexpected response: ${quote(this.answer)}`);
    if (warning) warn(`${this.describe()}; ${warning}`);
    return state;
  }

  /**
   * Sends a report. If no server takes it in time, the lease delivers it before it releases the lock. A failure is only
   * a warning, because it would hide the work's result, and could cause a retry of finished work.
   *
   * @param {'end' | 'cancel'} step
   * @param {number} [status]
   */
  async report(step, status) {
    const outcome = `${this.subject}: the outcome of the run for ${this.answer.run}`;
    const dropIfFinal = (/** @type {Error} */ error) => {
      if (error instanceof UnavailableError || !(error instanceof FlomdError)) throw error;
      if (step === 'end') warn(`${outcome} was not stored, so it may count as lost: ${error}`);
    };
    try {
      await (step === 'end' ? this.#send(step, status) : this.sendOnce(step)).catch(dropIfFinal);
    } catch (error) {
      if (step === 'end') warn(`${outcome} is not stored yet: ${error}; retrying in the background`);
      this.lock?.lease.reports.set(this.lock.number, {
        label: quote(this.parameters.resource),
        send: (options) => this.sendOnce(step, status, options).catch(dropIfFinal),
      });
    }
  }

  /**
   * Bypasses Lease.send(), because these messages renew nothing, and a report must arrive even after a loss.
   *
   * @param {string} step
   * @param {number} [status]
   * @param {SendOptions} [options]
   */
  async sendOnce(step, status, options) {
    const parameters = { ...this.parameters, elapsed: duration(clocks.monotonic() - this.#began), status };
    const secret = this.lock?.lease.secret ?? randomUUID();
    this.answer = await this.service.transport.send('POST', `/job/${step}`, secret, parameters, options);
  }

  /**
   * Repeats a message while no server answers, unless the call was told to stop.
   *
   * @param {string} step
   * @param {number} [status]
   */
  async #send(step, status) {
    const { service } = this;
    const end =
      this.lock && new Deadline(Math.max(service.timeoutMs, service.searchMs)).orLater(this.lock.lease.validity.end);
    const quietEnd = new Deadline(QUIET_MS);
    for (let failures = 0; ; failures++) {
      const since = clocks.monotonic();
      try {
        return await this.sendOnce(step, status);
      } catch (error) {
        this.#failedRoundMs = clocks.monotonic() - since;
        const leftMs = end?.remainingMs ?? this.searchLeftMs;
        if (!(error instanceof UnavailableError) || leftMs <= 0 || this.#signal?.aborted) throw error;
        const isExcused = service.leases.some(({ validity }) => validity.excusesOutage);
        if (quietEnd.passed && !isExcused && service.transport.outage.claimWarning())
          warn(`${this.subject} is waiting: ${error.message}; retrying for up to ${Math.ceil(leftMs / 1000)} s more`);
      }
      await sleep(backoffMs(failures));
    }
  }

  describe() {
    const { detail, holder } = this.answer;
    return `${this.subject}: ${detail}${holder ? ` (${quote(holder)})` : ''}`;
  }
}

/** @param {string} message */
function warn(message) {
  process.emitWarning(message, 'FlomdWarning');
}

exports.JobMessages = JobMessages;
exports.warn = warn;
