'use strict';

// What a client needs for a cron expression. The server names its runs, with the offsets of the client's zone.

const WEEK_MS = 7 * 86_400_000;
// The server looks for the latest scheduled time and the coming ones, each of which can be a year away.
const REACH_MS = 54 * WEEK_MS;
const MAX_LENGTH = 200;
const LOWEST = [0, 0, 1, 1, 0];
const HIGHEST = [59, 23, 31, 12, 7];
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];

/** @param {string | null} period */
function isExpression(period) {
  return period !== null && (period.includes('*') || period.trim().split(/\s+/).length > 2);
}

/**
 * Returns the times of a year ago and of each change of the offset until a year ahead.
 *
 * @param {number} nowMs
 * @param {(ms: number) => string} offsetAt
 */
function changesAround(nowMs, offsetAt) {
  const start = Math.floor(nowMs / 1000) * 1000 - REACH_MS;
  const times = [start];
  for (let week = start; week < start + 2 * REACH_MS; week += WEEK_MS) {
    const offset = offsetAt(week);
    let [before, after] = [week, week + WEEK_MS];
    if (offsetAt(after) === offset) continue;
    while (after - before > 1000) {
      const middle = Math.floor((before + after) / 2000) * 1000;
      if (offsetAt(middle) === offset) before = middle;
      else after = middle;
    }
    times.push(after);
  }
  return times;
}

/**
 * Spells an expression as the server does. Returns undefined if a field is invalid.
 *
 * @param {string} expression
 */
function usualSpelling(expression) {
  const given = expression.trim().toLowerCase().split(/\s+/);
  if (given.length !== LOWEST.length || expression.length > MAX_LENGTH) return undefined;
  given[3] = withNumbers(given[3], MONTHS);
  given[4] = withNumbers(given[4], WEEKDAYS).replace(/(?<![^,])7(?![^,-])/g, '0');
  const fields = given.map((field) => field.replace(/(?<!\d)0+(?=\d)/g, ''));
  const allValid = fields.every((field, i) => field.split(',').every((item) => isValid(item, LOWEST[i], HIGHEST[i])));
  return allValid ? fields.join(' ') : undefined;
}

/**
 * Returns whether an expression in its usual spelling names this local time.
 *
 * @param {string} usual
 * @param {Date} time has the local time in its UTC fields
 */
function matches(usual, time) {
  const fields = usual.split(' ');
  const has = (/** @type {number} */ i, /** @type {number} */ value) => hasValue(fields, i, value);
  const days = [has(2, time.getUTCDate()), has(4, time.getUTCDay()) || has(4, time.getUTCDay() || 7)];
  const isDay = [fields[2][0], fields[4][0]].includes('*') ? days.every(Boolean) : days.some(Boolean);
  return has(0, time.getUTCMinutes()) && has(1, time.getUTCHours()) && has(3, time.getUTCMonth() + 1) && isDay;
}

/**
 * Returns the ascending minutes of an expression in its usual spelling.
 *
 * @param {string} usual
 */
function minutesOf(usual) {
  const fields = usual.split(' ');
  return [...Array(HIGHEST[0] + 1).keys()].filter((minute) => hasValue(fields, 0, minute));
}

/**
 * @param {string[]} fields
 * @param {number} i
 * @param {number} value
 */
function hasValue(fields, i, value) {
  return fields[i].split(',').some((item) => {
    const [span, step = 1] = item.split('/');
    const [first, last = first] = span === '*' ? [LOWEST[i], HIGHEST[i]] : span.split('-').map(Number);
    return value >= first && value <= last && (value - first) % Number(step) === 0;
  });
}

/**
 * @param {string} field
 * @param {string[]} names
 */
function withNumbers(field, names) {
  return field.replace(/(?<![^,-])[a-z]+(?![^,/-])/g, (name) => String(names.indexOf(name) + 1 || name));
}

/**
 * @param {string} item
 * @param {number} low
 * @param {number} high
 */
function isValid(item, low, high) {
  const match = /^(?:(\d{1,2})|(?:\*|(\d{1,2})-(\d{1,2}))(?:\/[1-9]\d?)?)$/.exec(item);
  if (!match) return false;
  const values = [low, ...match.slice(1).filter(Boolean).map(Number), high];
  return values.every((value, i) => i === 0 || values[i - 1] <= value);
}

exports.changesAround = changesAround;
exports.isExpression = isExpression;
exports.matches = matches;
exports.minutesOf = minutesOf;
exports.usualSpelling = usualSpelling;
