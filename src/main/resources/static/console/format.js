/** Formats times, durations and numbers. */

const exact = new Intl.DateTimeFormat(undefined, {
  year: 'numeric', month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23', timeZoneName: 'short',
});
const clock = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const dated = new Intl.DateTimeFormat(undefined, { month: 'short', day: 'numeric', hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const whole = new Intl.NumberFormat();

/** How far the server's clock is ahead of the browser's, in milliseconds. Ages are calculated with the server's clock. */
let aheadMillis = 0;

/**
 * Updates the clock offset from the timestamp of a response that has just arrived.
 *
 * @param {string | undefined} iso
 */
export function setClock(iso) {
  if (iso) aheadMillis = Date.parse(iso) - Date.now();
}

/** Returns the current time on the server's clock, in milliseconds since 1970. */
export const now = () => Date.now() + aheadMillis;

/** @param {number} number */
const two = (number) => String(number).padStart(2, '0');

/**
 * Formats a duration with a precision that suits its length: `850 ms`, `42 s`, `3m 20s`, `52m`, `2h 05m` or `3d 4h`.
 *
 * @param {number} millis
 */
export function duration(millis) {
  if (millis < 1000) return `${Math.round(millis)} ms`;
  const seconds = Math.floor(millis / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (minutes === 0) return `${seconds} s`;
  if (minutes < 10) return `${minutes}m ${two(seconds % 60)}s`;
  if (hours === 0) return `${minutes}m`;
  if (hours < 24) return `${hours}h ${two(minutes % 60)}m`;
  return `${Math.floor(hours / 24)}d ${hours % 24}h`;
}

/**
 * Formats the time elapsed since a server timestamp. It never shows milliseconds, because the value keeps changing.
 *
 * @param {string} iso
 */
export function age(iso) {
  const millis = now() - Date.parse(iso);
  return millis < 1000 ? '0 s' : duration(millis);
}

/**
 * Formats the time remaining until a server timestamp.
 *
 * @param {string} iso
 */
export const left = (iso) => atMost(Date.parse(iso) - now());

/**
 * Formats an upper bound, which is rounded up to whole seconds.
 *
 * @param {number} millis
 */
export const atMost = (millis) => duration(Math.max(0, Math.ceil(millis / 1000) * 1000));

/**
 * Formats the date and time, to the second, in the browser's time zone.
 *
 * @param {string} iso
 */
export const moment = (iso) => exact.format(Date.parse(iso));

/**
 * Formats the time of day, to the second, in the browser's time zone.
 *
 * @param {string | number} when
 */
export const time = (when) => clock.format(new Date(when));

/**
 * Formats a timestamp, and omits the date if it is today.
 *
 * @param {string} iso
 */
export const stamp = (iso) => (new Date(iso).toDateString() === new Date(now()).toDateString() ? time(iso) : dated.format(Date.parse(iso)));

/**
 * Formats an integer with thousands separators.
 *
 * @param {number} number
 */
export const count = (number) => whole.format(number);

/**
 * Formats a number with a singular or plural noun, as in `1 session` and `2 sessions`.
 *
 * @param {number} number
 * @param {string} one
 */
export const counted = (number, one, many = `${one}s`) => `${count(number)} ${number === 1 ? one : many}`;
