/** A small line chart of up to one hour, which shows the values at the position of the pointer. */
import { html, nothing, svg } from './lit.js';
import { axis, ticks } from './axis.js';
import { now, time } from './format.js';
import { changed } from './state.js';

/**
 * The definition of a chart. `lines` pairs the name of each series with its label, `tell` formats a value, and `note`
 * is shown next to the current value.
 *
 * @typedef {{title: string, tell: (value: number) => string, lines: [string, string][], note?: () => string}} Plot
 */

const HEIGHT = 100;
/** A chart spans the recorded time, but at least five minutes and at most an hour. */
const MIN_MILLIS = 300_000;
const MAX_MILLIS = 3_600_000;
const MAX_TICKS = 5;
/**
 * The position of the pointer, as a fraction of the chart's width. All charts share it.
 *
 * @type {number | null}
 */
let pointed = null;

/**
 * Draws a plot.
 *
 * @param {Plot} plot
 * @param {StatsHistory} history
 * @param {Record<string, number | undefined> | null} latest the current values
 */
export function plot({ title, tell, lines, note }, history, latest) {
  const steps = stepsOf(history);
  const values = lines.map(([name]) => history.series[name] ?? []);
  const most = Math.max(0, ...values.flat().map((value) => value ?? 0));
  const top = niceTop(most);
  const until = now();
  const from = until - steps * history.stepMillis;
  const marks = ticks(from, until, innerWidth <= 640 ? MAX_TICKS - 2 : MAX_TICKS);
  const at = pointed === null ? null : Math.round(pointed * steps);
  /** @param {number} line */
  const told = (line) => {
    const recorded = at === null ? values[line].findLast((one) => one !== null) : values[line].at(at - steps - 1);
    // A wait time exists only for seconds in which a wait ended, so fall back to the most recent one.
    const value = (at === null ? latest?.[lines[line][0]] : undefined) ?? recorded;
    return value === null || value === undefined ? '–' : tell(value);
  };
  return html`<figure class="plot">
    <figcaption>${title}${pointed === null ? nothing : html` <span>${time(from + pointed * (until - from))}</span>`}</figcaption>
    <div class="values">${lines.map(([, label], line) => html`<span class="value line-${line}"><b>${told(line)}</b>${
      label ? html` <span class="quiet">${label}</span>` : nothing}</span>`)}${note && at === null ? html`<span class="value"><span class="quiet">${note()}</span></span>` : nothing}</div>
    <div class="frame" @pointermove=${point} @pointerleave=${leave}>
      <svg viewBox="0 0 ${steps} ${HEIGHT}" preserveAspectRatio="none" role="img"
        aria-label="${title}: ${lines.map(([, label], line) => `${label} ${told(line)}`).join(', ')} now, at most ${tell(most)} since ${time(from)}">
        <line class="grid" x1="0" x2=${steps} y1="0.5" y2="0.5"></line>
        ${marks.map(({ percent }) => svg`<line class="grid" x1=${(percent * steps) / 100} x2=${(percent * steps) / 100} y1="0" y2=${HEIGHT}></line>`)}
        ${lines.length === 1 ? svg`<path class="area" d=${pieces(values[0], steps, top).map((piece) => `M${piece[0][0]},${HEIGHT}L${piece.join('L')}L${piece.at(-1)?.[0]},${HEIGHT}Z`).join('')}></path>` : nothing}
        ${values.map((line, place) => svg`<path class="line line-${place}" d=${pieces(line, steps, top).map((piece) => `M${piece.join('L')}`).join('')}></path>`)}
        ${at === null ? nothing : svg`<line class="cross" x1=${at} x2=${at} y1="0" y2=${HEIGHT}></line>`}
      </svg>
      <span class="top quiet">${tell(top)}</span>
    </div>
    ${axis(marks, innerWidth <= 640 ? 8 : 3)}
  </figure>`;
}

/**
 * Returns the number of steps of a chart.
 *
 * @param {StatsHistory} history
 */
function stepsOf({ stepMillis, series }) {
  const recorded = Math.max(0, ...Object.values(series).map((values) => values.length));
  return Math.min(MAX_MILLIS / stepMillis, Math.max(MIN_MILLIS / stepMillis, recorded));
}

/**
 * Returns the points of a line, aligned so that it ends at the last step. The line is split into segments wherever
 * values are missing.
 *
 * @param {(number | null)[]} values
 * @param {number} steps
 * @param {number} top
 */
function pieces(values, steps, top) {
  /** @type {[number, string][][]} */
  const found = [];
  values.forEach((value, at) => {
    if (value === null) return;
    if (at === 0 || values[at - 1] === null) found.push([]);
    const x = steps - values.length + 1 + at;
    const y = (HEIGHT - (HEIGHT * value) / top).toFixed(1);
    found.at(-1)?.push([x, y]);
  });
  // Extend a single point to a short line, so that it is visible.
  return found.map((piece) => (piece.length > 1 ? piece : [[piece[0][0] - 1, piece[0][1]], piece[0]]));
}

/**
 * Returns the smallest round number that is greater than or equal to the value.
 *
 * @param {number} value
 */
function niceTop(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  return [1, 1.5, 2, 3, 4, 5, 6, 8, 10].map((factor) => factor * power).find((top) => top >= value) ?? 1;
}

/** @param {PointerEvent} event */
function point(event) {
  const box = /** @type {Element} */ (event.currentTarget).getBoundingClientRect();
  pointed = Math.min(1, Math.max(0, (event.clientX - box.left) / box.width));
  changed();
}

function leave() {
  pointed = null;
  changed();
}
