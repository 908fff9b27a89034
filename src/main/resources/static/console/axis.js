/** The time axis of charts and timelines, with round times in the time zone of the browser. */
import { html } from './lit.js';
import { placed } from './parts.js';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const STEPS = [
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * 1000), ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * MINUTE),
  ...[1, 2, 3, 6, 12].map((hours) => hours * HOUR), ...[1, 2, 7, 14, 28, 91, 364].map((days) => days * DAY),
];
const SECONDS = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' });
const MINUTES = new Intl.DateTimeFormat(undefined, { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
const DATE = new Intl.DateTimeFormat(undefined, { month: 'short', day: 'numeric' });

/** @typedef {{percent: number, label: string}} Tick */

/**
 * Returns up to `max` round times between two moments. A tick at midnight is labelled with its date.
 *
 * @param {number} from in milliseconds since 1970, like `until`
 * @param {number} until
 * @param {number} max
 * @returns {Tick[]}
 */
export function ticks(from, until, max) {
  const step = STEPS.find((one) => (until - from) / one <= max) ?? Math.ceil((until - from) / max / DAY) * DAY;
  /** @param {number} at */
  const offset = (at) => new Date(at).getTimezoneOffset() * MINUTE;
  const found = [];
  for (let local = Math.ceil((from - offset(from)) / step) * step; found.length <= max; local += step) {
    const at = local + offset(local + offset(from));
    if (at > until) break;
    const format = local % DAY === 0 ? DATE : step < MINUTE ? SECONDS : MINUTES;
    found.push({ percent: (100 * (at - from)) / (until - from), label: format.format(at) });
  }
  return found;
}

/**
 * Renders the tick labels, except those that would extend beyond the edge of the chart.
 *
 * @param {Tick[]} all
 * @param {number} marginPercent
 */
export const axis = (all, marginPercent) => html`<div class="axis" aria-hidden="true">${
  all.filter(({ percent }) => percent >= marginPercent && percent <= 100 - marginPercent).map(({ percent, label }) => html`<span ${placed({ left: `${percent}%` })}>${label}</span>`)}</div>`;
