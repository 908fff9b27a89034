'use strict';

const { Client } = require('./client.js');
const {
  DeadlockError,
  FlomdError,
  JobFailedError,
  LockBusyError,
  LockLostError,
  RefusedError,
  UnavailableError,
} = require('./errors.js');

exports.Client = Client;
exports.DeadlockError = DeadlockError;
exports.FlomdError = FlomdError;
exports.JobFailedError = JobFailedError;
exports.LockBusyError = LockBusyError;
exports.LockLostError = LockLostError;
exports.RefusedError = RefusedError;
exports.UnavailableError = UnavailableError;
