'use strict';

/** @import { Holder } from './api.js' */

/**
 * A problem response of the server (RFC 9457).
 *
 * @typedef {{ type?: string, reason?: string, detail?: string, parameter?: string, holder?: Holder }} Problem
 */

class FlomdError extends Error {
  name = 'FlomdError';

  /**
   * @param {string} message
   * @param {Problem} [problem]
   */
  constructor(message, problem = {}) {
    super(message);
    /** @type {string | undefined} */
    this.type = problem.type?.split(':').at(-1);
    this.reason = problem.reason;
    this.detail = problem.detail;
    this.parameter = problem.parameter;
  }
}

class LockBusyError extends FlomdError {
  name = 'LockBusyError';

  /**
   * @param {string} message
   * @param {Problem} [problem]
   */
  constructor(message, problem = {}) {
    super(message, problem);
    this.holder = problem.holder;
  }
}

class DeadlockError extends LockBusyError {
  name = 'DeadlockError';
}

class LockLostError extends FlomdError {
  name = 'LockLostError';
}

class JobFailedError extends FlomdError {
  name = 'JobFailedError';
}

class RefusedError extends FlomdError {
  name = 'RefusedError';
}

class UnavailableError extends FlomdError {
  name = 'UnavailableError';
}

/** @param {Problem} problem */
function errorOf(problem) {
  const { holder, reason, detail = JSON.stringify(problem) } = problem;
  if (reason === 'retired') return new LockLostError(detail, problem);
  switch (problem.type?.split(':').at(-1)) {
    case 'busy':
      if (reason === 'deadlock') return new DeadlockError(detail.split('; retry with')[0], problem);
      if (holder && (reason === 'busy' || reason === 'timed-out')) {
        const purpose = holder.reason ? ` for ${quote(holder.reason)}` : '';
        return new LockBusyError(`${quote(holder.resource)} is held by ${quote(holder.client)}${purpose}`, problem);
      }
      return new LockBusyError(detail, problem);
    case 'request-over':
      return new LockLostError(detail, problem);
    case 'lease-over':
    case 'no-such-lease':
      return new LockLostError('the server no longer has the lease', { ...problem, reason: 'lease-over' });
    default:
      return new RefusedError(detail, problem);
  }
}

/**
 * Formats a value for a message, without control characters.
 *
 * @param {unknown} value
 */
function quote(value) {
  return JSON.stringify(value);
}

exports.DeadlockError = DeadlockError;
exports.FlomdError = FlomdError;
exports.JobFailedError = JobFailedError;
exports.LockBusyError = LockBusyError;
exports.LockLostError = LockLostError;
exports.RefusedError = RefusedError;
exports.UnavailableError = UnavailableError;
exports.errorOf = errorOf;
exports.quote = quote;
