/** The timeline of a resource. It has a lane for each host, a bar for each wait and hold, and a table of the completed waits and holds. */
import { html, nothing } from './lit.js';
import { axis, ticks } from './axis.js';
import { clientName, host } from './clients.js';
import { count, counted, duration, moment, now, stamp } from './format.js';
import { historyTable, isAfterHold, result } from './history.js';
import { placed } from './parts.js';
import { requestedName } from './requests.js';
import { changed } from './state.js';
import { visible } from './text.js';

/** @type {[string, number][]} */
const RANGES = [['15 min', 900_000], ['1 hour', 3_600_000], ['24 hours', 86_400_000], ['All', Infinity]];
const MIN_RANGE_MILLIS = 10_000;
const MAX_LANES = 12;
/** The maximum number of rows in a lane. Any further overlapping bars are drawn on top of the last row. */
const MAX_ROWS = 5;
const ROW_PIXELS = 24;
/** Times that differ by no more than this are treated as equal, to allow for rounding on the server. */
const TOLERANCE_MILLIS = 20;
/** The record counts as complete from the start of the server if it begins within this time. */
const STARTUP_MILLIS = 5000;

/** @typedef {{kind: string, from: number, until: number, client?: Client, name: string, reason?: string, state: string, isOpen: boolean, isBad: boolean}} Bar */

/** Returns a timeline, which remembers the range that the user has chosen. */
export function timeline() {
  let rangeMillis = Infinity;
  const table = historyTable();
  /** @param {number} millis */
  const choose = (millis) => () => {
    rangeMillis = millis;
    changed();
  };
  /**
   * @param {Timeline} record
   * @param {Holder[]} holders
   * @param {Waiter[]} waiters
   */
  return (record, holders, waiters) => {
    const until = now();
    const all = bars(record.spans, holders, waiters, until);
    const from = rangeMillis === Infinity ? Math.min(until - MIN_RANGE_MILLIS, ...all.map((bar) => bar.from)) : until - rangeMillis;
    const shown = all.filter((bar) => bar.until >= from);
    return html`<section aria-label="Timeline">
      <header><h2>Timeline</h2><div class="ranges" role="group" aria-label="Time range">${
  RANGES.map(([title, millis]) => html`<button aria-pressed=${millis === rangeMillis} @click=${choose(millis)}>${title}</button>`)}</div></header>
      ${shown.length ? chart(shown, from, until, Date.parse(record.completeSince)) : html`<p class="quiet none">No waits or holds are recorded${all.length ? ' in this range' : ''}.</p>`}
      <p class="quiet none reach">${reach(record)}</p>
      ${table(record, from)}
    </section>`;
  };
}

/**
 * Returns a sentence that says how far back the recorded history goes.
 *
 * @param {Timeline} record
 */
function reach({ recordedSince, completeSince, longCompleteSince }) {
  /** @param {string} iso */
  const when = (iso) => `${moment(iso)}${Date.parse(iso) - Date.parse(recordedSince) < STARTUP_MILLIS ? ', when this server started' : ''}`;
  if (Date.parse(completeSince) - Date.parse(recordedSince) < STARTUP_MILLIS) return `Complete since ${when(completeSince)}. There are no earlier records.`;
  const longer = longCompleteSince === completeSince ? '' : ` Waits and holds of a second or longer are complete since ${when(longCompleteSince)}.`;
  return `Complete since ${when(completeSince)}.${longer} Earlier entries may be missing.`;
}

/**
 * Returns the bars of completed and ongoing waits and holds, earliest first.
 *
 * @param {Span[]} spans
 * @param {Holder[]} holders
 * @param {Waiter[]} waiters
 * @param {number} until
 */
function bars(spans, holders, waiters, until) {
  /** @type {(request: LockRequest, kind: string, state: string) => Bar} */
  const open = (request, kind, state) => (
    { kind, state, from: Math.min(until, Date.parse(request.since)), until, client: request.client, name: requestedName(request), reason: request.reason, isOpen: true, isBad: false });
  /** @type {Bar[]} */
  const all = [
    ...spans.map((span) => {
      const { text, isBad } = result(span);
      return { ...span, kind: span.refusal === 'busy' ? 'skipped' : span.kind, from: Date.parse(span.since), until: Date.parse(span.until), state: text, isOpen: false, isBad };
    }),
    ...holders.map((holder) => (holder.client?.stoppingUntil ? open(holder, 'stopping', 'Still stopping')
      : holder.client?.keptUntil ? open(holder, 'kept', 'Still kept') : open(holder, 'hold', 'Still held'))),
    ...waiters.map((waiter) => open(waiter, 'wait', 'Still waiting')),
  ];
  // The server reports a kept or stopping lock as starting at its grant. Start its bar where the client's own hold ends instead.
  for (const kept of all.filter(isAfterHold)) {
    const hold = all.find((bar) => bar.kind === 'hold' && !bar.isOpen && bar.name === kept.name && Math.abs(bar.from - kept.from) <= TOLERANCE_MILLIS);
    kept.from = Math.min(kept.until, hold?.until ?? kept.from);
  }
  return all.sort((one, other) => one.from - other.from || one.until - other.until);
}

/**
 * Groups the bars by host, and puts those that overlap into different rows. A hold stays in the row of its wait.
 *
 * @param {Bar[]} all earliest first
 */
function lanes(all) {
  /** @type {Map<string, {rows: Bar[], placed: [Bar, number][], latest: number}>} */
  const byHost = new Map();
  for (const bar of all) {
    const lane = byHost.get(host(bar.client)) ?? { rows: [], placed: [], latest: 0 };
    byHost.set(host(bar.client), lane);
    /** @param {Bar} last */
    const isFree = (last) => !last.isOpen && last.until <= bar.from + TOLERANCE_MILLIS;
    const own = lane.rows.findIndex((last) => isFree(last) && clientName(last.client) === clientName(bar.client));
    const free = own >= 0 ? own : lane.rows.findIndex(isFree);
    const row = free >= 0 ? free : Math.min(lane.rows.length, MAX_ROWS - 1);
    if (!lane.rows[row] || lane.rows[row].until <= bar.until) lane.rows[row] = bar;
    lane.placed.push([bar, row]);
    lane.latest = Math.max(lane.latest, bar.until);
  }
  return [...byHost];
}

/**
 * @param {Bar[]} all
 * @param {number} from
 * @param {number} until
 * @param {number} completeSince
 */
function chart(all, from, until, completeSince) {
  const hosts = lanes(all);
  const shown = hosts.toSorted(([, one], [, other]) => other.latest - one.latest).slice(0, MAX_LANES)
    .sort(([one], [other]) => one.localeCompare(other, undefined, { numeric: true }));
  /** @param {number} at */
  const percent = (at) => Math.min(100, Math.max(0, (100 * (at - from)) / (until - from)));
  const isNarrow = innerWidth <= 640;
  const marks = ticks(from, until, isNarrow ? 5 : 9);
  return html`<div class="timeline" role="img" aria-label=${`Waits and holds of ${counted(hosts.length, 'host')} since ${moment(new Date(from).toISOString())}. The tables of this page list them.`}>
    ${shown.map(([name, lane]) => html`<div class="lane"><span class="host cut" title=${name}>${name}</span>
      <div class="track" ${placed({ height: `${lane.rows.length * ROW_PIXELS + 8}px` })}>
        ${completeSince > from ? html`<span class="unknown" ${placed({ width: `${percent(completeSince)}%` })}></span>` : nothing}
        ${marks.map((mark) => html`<span class="tick" ${placed({ left: `${mark.percent}%` })}></span>`)}
        ${lane.placed.map(([bar, row]) => html`<span class="span ${bar.kind} ${bar.isOpen ? 'open' : ''} ${bar.isBad ? 'failed' : ''}" title=${describe(bar)} ${
    placed({ left: `min(${percent(bar.from)}%, 100% - 4px)`, width: `${percent(bar.until) - percent(bar.from)}%`, top: `${row * ROW_PIXELS + 6}px` })}>${
    percent(bar.until) - percent(bar.from) > (isNarrow ? 20 : 5) ? label(bar) : nothing}</span>`)}
      </div></div>`)}
    <div class="lane"><span></span>${axis(marks, isNarrow ? 4 : 3)}</div></div>
    <ul class="legend" aria-hidden="true"><li><span class="span hold"></span>Held</li><li><span class="span wait"></span>Waiting</li>
      ${all.some((bar) => bar.kind === 'kept') ? html`<li><span class="span kept"></span>Kept after release</li>` : nothing}
      ${all.some((bar) => bar.kind === 'stopping') ? html`<li><span class="span stopping"></span>Stopping</li>` : nothing}
      ${all.some((bar) => bar.kind === 'skipped') ? html`<li><span class="span skipped"></span>Skipped</li>` : nothing}
      ${all.some((bar) => bar.isBad) ? html`<li><span class="span wait failed"></span>Refused or lost</li>` : nothing}
      ${completeSince > from ? html`<li><span class="span unknown"></span>Record incomplete</li>` : nothing}</ul>
    ${hosts.length > shown.length ? html`<p class="quiet none">The chart shows the ${MAX_LANES} most recent of ${count(hosts.length)} hosts.</p>` : nothing}`;
}

/** @param {Bar} bar */
const label = ({ kind, reason, client }) => (isAfterHold({ kind }) ? kind : visible(reason ?? client?.command ?? client?.process ?? ''));

/** @param {Bar} bar */
const describe = (bar) => [
  clientName(bar.client), visible(bar.name), bar.reason && visible(bar.reason),
  `${stamp(new Date(bar.from).toISOString())}, for ${duration(bar.until - bar.from)}`, bar.state,
].filter(Boolean).join('\n');
