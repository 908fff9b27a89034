'use strict';

// Reads periods as the server does, so that a call can end its wait in time and FakeClient can refuse a mistake.
const { matches, minutesOf, usualSpelling } = require('./cron.js');
const { Deadline } = require('./time.js');

/**
 * The length, and the time from the calendar's boundary to the beginning, in minutes. A month has 31 days.
 *
 * @typedef {{ minutes: number, shift: number }} Period
 */

// The server counts a call for a moment this much later, because schedulers can fire early.
const EARLY_MS = 5000;
// A scheduler may drop the next period's trigger if the previous call has not returned by then.
const TRIGGER_MARGIN_MS = 2000;
// A client looks this many minutes ahead for the next time of an expression, which covers its search for a server.
const LOOKAHEAD_MINUTES = 10;
const SHORTEST_INFREQUENT_MINUTES = 5;

const MINUTE_MS = 60_000;
const HOUR = 60;
const DAY = 24 * HOUR;
const WEEK = 7 * DAY;
const MONTH = 31 * DAY;
const FIRST_MONDAY = 4 * DAY;
const LENGTHS = [1, HOUR, DAY, WEEK, MONTH];
const WORDS = ['minute', 'hour', 'day', 'week', 'month'];
const ADVERBS = ['minutely', 'hourly', 'daily', 'weekly', 'monthly'];
const WEEKDAYS = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'];
const NICKNAMES = new Map([
  ['@hourly', 'hour'],
  ['@daily', 'day'],
  ['@midnight', 'day'],
  ['@weekly', 'week@sun'],
  ['@monthly', 'month'],
]);

/**
 * @param {string} text
 * @returns {Period | undefined}
 */
function parsePeriod(text) {
  const [length, ...beginning] = (NICKNAMES.get(text.toLowerCase()) ?? text).split('@');
  const minutes = lengthOf(length);
  const shift = beginning.length > 0 ? shiftOf(minutes, beginning.join('@')) : 0;
  const divides = minutes > DAY || (minutes < HOUR ? HOUR : DAY) % minutes === 0;
  return divides && shift >= 0 && shift < Math.min(minutes, 28 * DAY) ? { minutes, shift } : undefined;
}

/**
 * Returns whether the runs follow each other so closely that the long lease of a dead holder would block the next ones.
 *
 * @param {string | null} text
 */
function isFrequent(text) {
  const period = parsePeriod(text ?? '');
  if (period) return period.minutes < SHORTEST_INFREQUENT_MINUTES;
  const usual = usualSpelling(text ?? '');
  const minutes = usual ? minutesOf(usual) : [];
  return minutes.some((minute, i) => i > 0 && minute - minutes[i - 1] < SHORTEST_INFREQUENT_MINUTES);
}

/**
 * Returns a function that says for how many more milliseconds a call that begins now may wait.
 *
 * @param {{ period: string | null, runId?: string, began: string, call: number }} job
 * @returns {() => number}
 */
function timeInPeriod({ period: text, runId, began }) {
  const period = parsePeriod(text ?? '');
  // Periods of up to an hour are counted in UTC.
  const now = Date.parse(period && period.minutes <= HOUR ? began : began.replace(/[+-][\d:]+$/, 'Z'));
  const minute = Math.floor((now + EARLY_MS) / MINUTE_MS);
  const endMs = (period ? endOf(period, minute) : nextTimeOf(text ?? '', minute)) * MINUTE_MS;
  const leftMs = runId === undefined ? endMs - now : (period?.minutes ?? Infinity) * MINUTE_MS;
  const end = new Deadline(leftMs - TRIGGER_MARGIN_MS);
  return () => end.remainingMs;
}

/**
 * Estimates when an expression is due again, until a server says so. This ignores a change of the clocks.
 *
 * @param {string} expression
 * @param {number} minute
 */
function nextTimeOf(expression, minute) {
  const usual = usualSpelling(expression);
  const coming = Array.from({ length: LOOKAHEAD_MINUTES }, (_, ahead) => minute + ahead + 1);
  return coming.find((next) => usual && matches(usual, new Date(next * MINUTE_MS))) ?? Infinity;
}

/**
 * @param {Period} period
 * @param {number} minute
 */
function endOf({ minutes, shift }, minute) {
  if (minutes !== MONTH) return minute - ((minute - shift - FIRST_MONDAY) % minutes) + minutes;
  const date = new Date((minute - shift) * MINUTE_MS);
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + 1) / MINUTE_MS + shift;
}

/** @param {string} text */
function lengthOf(text) {
  const word = text.toLowerCase();
  // A capital M is not accepted, because systemd and ISO 8601 use it for months.
  const match = !text.endsWith('M') && /^(\d{1,4}) ?(m|mins?|minutes?|h|hrs?|hours?|d|days?)$/.exec(word);
  if (!match) return LENGTHS[Math.max(WORDS.indexOf(word), ADVERBS.indexOf(word))] ?? 0;
  const minutes = Number(match[1]) * LENGTHS['mhd'.indexOf(match[2][0])];
  return minutes <= DAY ? minutes : 0;
}

/**
 * Returns a negative number if the text is invalid.
 *
 * @param {number} minutes
 * @param {string} text
 */
function shiftOf(minutes, text) {
  if (minutes <= DAY) return timeOf(text);
  const [day, ...rest] = text.toLowerCase().split(',');
  const weekday = WEEKDAYS.findIndex((name) => day.length >= 3 && name.startsWith(day));
  const dayOfMonth = /^\d{1,2}$/.test(day) ? Number(day) : 0;
  const time = rest.length > 0 ? timeOf(rest.join(',')) : 0;
  return time < 0 ? time : (minutes === WEEK ? weekday : dayOfMonth - 1) * DAY + time;
}

/** @param {string} text */
function timeOf(text) {
  const match = /^([01]?\d|2[0-3])?:([0-5]\d)$/.exec(text);
  return match ? Number(match[1] ?? 0) * HOUR + Number(match[2]) : -1;
}

exports.EARLY_MS = EARLY_MS;
exports.TRIGGER_MARGIN_MS = TRIGGER_MARGIN_MS;
exports.isFrequent = isFrequent;
exports.parsePeriod = parsePeriod;
exports.timeInPeriod = timeInPeriod;
