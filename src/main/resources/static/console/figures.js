/** The statistics of the last hour. They are loaded once and then updated every second from the event stream. */
import { html, nothing } from './lit.js';
import { onEvent } from './events.js';
import { age, count, duration } from './format.js';
import { plot } from './plot.js';
import { ask } from './server.js';
import { changed, info } from './state.js';

const HOUR_MILLIS = 3_600_000;
/** @param {number} value */
const millis = (value) => (value < 10 ? `${value.toFixed(1)} ms` : duration(value));
/** @param {number} value */
const whole = (value) => count(Math.round(value));
/** @type {import('./plot.js').Plot[]} */
const PLOTS = [
  { title: 'Waiting requests', tell: whole, lines: [['waiters', '']], note: () => (info?.oldestWaitSince ? `longest wait ${age(info.oldestWaitSince)}` : '') },
  { title: 'Held locks', tell: whole, lines: [['holders', '']] },
  { title: 'Grants per second', tell: whole, lines: [['grantsPerSecond', '']] },
  { title: 'Wait time', tell: millis, lines: [['waitMillisP99', 'p99'], ['waitMillisP50', 'median']] },
];

/** The charts of the overview. */
export function figures() {
  /** @type {StatsHistory | null} */
  let history = null;
  /** @type {Record<string, number | undefined> | null} */
  let latest = null;
  const load = async () => {
    try {
      history = await ask('history/stats');
    } catch {
      // The page already reports that the server cannot be reached.
    }
    changed();
  };
  const forget = onEvent((event) => {
    // Reload the history, because statistics were missed while the stream was closed.
    if (event.kind === 'live') load();
    if (event.kind !== 'stats') return;
    latest = /** @type {any} */ (event);
    if (history?.startsAt) carryOn(history, event);
    changed();
  });
  load();
  return {
    render: () => (history?.startsAt ? html`<div class="plots" role="group" aria-label="Statistics">${
      PLOTS.map((one) => plot(one, /** @type {StatsHistory} */ (history), latest))}</div>` : nothing),
    stop: forget,
  };
}

/**
 * Stores one second of statistics in its time step. Each step keeps the latest values that it received, and steps
 * without data stay empty.
 *
 * @param {StatsHistory} history
 * @param {Record<string, any>} event
 */
function carryOn(history, event) {
  const from = Date.parse(history.startsAt ?? event.at);
  const step = Math.floor((Date.parse(event.at) - from) / history.stepMillis);
  let moved = 0;
  for (const [name, values] of Object.entries(history.series)) {
    const length = values.length;
    while (values.length <= step) values.push(null);
    values[values.length - 1] = event[name] ?? null;
    moved = Math.max(0, values.length - Math.max(length, HOUR_MILLIS / history.stepMillis));
    values.splice(0, moved);
  }
  history.startsAt = new Date(from + moved * history.stepMillis).toISOString();
}
