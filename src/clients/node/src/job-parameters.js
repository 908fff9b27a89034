'use strict';

const { randomInt } = require('./builtins.js').crypto;
const { changesAround, isExpression } = require('./cron.js');
const { quote } = require('./errors.js');
const { EARLY_MS } = require('./period.js');
const { clocks, duration } = require('./time.js');

/** @import { JobOptions } from './api.js' */

const MAX_RETRIES = 100;

/**
 * Returns the HTTP parameters of a scheduled job's call that begins now.
 *
 * @param {string} name
 * @param {string | null} period
 * @param {JobOptions} options
 */
function jobParameters(name, period, { timezone, runId, retries = 0, overdueAfterMs }) {
  if (typeof name !== 'string') throw new TypeError(`the name of a job must be a string, not ${quote(name)}`);
  if (runId !== undefined && typeof runId !== 'string') throw new TypeError(`runId must be a string, not ${runId}`);
  if (!(typeof period === 'string' || (period === null && runId !== undefined)))
    throw new TypeError(
      `the period must be a string such as "0 3 * * *" or "day", or null with a runId, not ${quote(period)}`,
    );
  if (!(Number.isInteger(retries) && retries >= 0 && retries <= MAX_RETRIES))
    throw new RangeError(`retries must be an integer from 0 to ${MAX_RETRIES}, not ${retries}`);
  if (overdueAfterMs !== undefined && !(Number.isFinite(overdueAfterMs) && overdueAfterMs > 0))
    throw new RangeError(`overdueAfterMs must be a positive number, not ${overdueAfterMs}`);
  const nowMs = clocks.wall();
  return {
    resource: name,
    period,
    runId,
    retries,
    overdueAfter: duration(overdueAfterMs),
    began: localTime(nowMs, timezone),
    offsets: isExpression(period) ? offsetsAround(nowMs, timezone) : undefined,
    call: randomInt(2 ** 48 - 1),
  };
}

/**
 * Formats a time with the offset of the moment for which it counts, which differs just before the clocks change.
 *
 * @param {number} nowMs
 * @param {string | undefined} timeZone
 */
function localTime(nowMs, timeZone) {
  return withOffset(nowMs, offsetsOf(timeZone)(nowMs + EARLY_MS));
}

/**
 * Lists the time a year ago, and each change of the zone's offset until a year ahead.
 *
 * @param {number} nowMs
 * @param {string | undefined} timeZone
 */
function offsetsAround(nowMs, timeZone) {
  const offsetAt = offsetsOf(timeZone);
  return changesAround(nowMs, offsetAt)
    .map((ms) => withOffset(ms, offsetAt(ms)))
    .join(',');
}

/** @param {string | undefined} timeZone */
function offsetsOf(timeZone) {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  return (/** @type {number} */ ms) => format.format(ms).split('GMT')[1] || '+00:00';
}

/**
 * @param {number} ms
 * @param {string} offset
 */
function withOffset(ms, offset) {
  return new Date(ms - Date.parse(`1970-01-01T00:00:00${offset}`)).toISOString().replace('Z', offset);
}

exports.jobParameters = jobParameters;
exports.localTime = localTime;
exports.offsetsAround = offsetsAround;
