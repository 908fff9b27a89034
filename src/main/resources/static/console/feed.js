/** What changed lately, newest first. */
import { html, nothing, repeat } from './lit.js';
import { briefly } from './clients.js';
import { isLive } from './contact.js';
import { onEvent } from './events.js';
import { count, duration, moment, now, time } from './format.js';
import { link } from './links.js';
import { mode } from './parts.js';
import { changed } from './state.js';
import { visible } from './text.js';

const KEPT = 200;
const SHOWN = 14;
/** With more events in a second, locks that nobody had to wait for are left out. */
const BUSY_PER_SECOND = 5;
const RECENT_MILLIS = 2000;
/** How often the list moves: more cannot be read. */
const STEP_MILLIS = 500;

/**
 * What happened, as a word and the class of its colour.
 *
 * @type {Record<string, [string, string]>}
 */
const KINDS = {
  granted: ['got', 'held'],
  released: ['released', ''],
  kept: ['gave back', ''],
  expired: ['lost', 'bad'],
  waiting: ['waits for', 'waits'],
  'wait-ended': ['gave up', ''],
  downgraded: ['downgraded', ''],
  refused: ['was refused', 'bad'],
  revoked: ['was cut off', 'bad'],
  draining: ['ends this server', 'bad'],
  'cluster-changed': ['changed the cluster', ''],
};

/**
 * Why something has expired.
 *
 * @type {Record<string, string>}
 */
const WHY = { 'not-renewed': '(lease over)', 'time-over': '(time over)' };

/** @typedef {LockEvent & {missed?: number, more?: boolean}} Told */

/**
 * The events of this visit, whichever page was open when they came.
 *
 * @type {Told[]}
 */
let events = [];
let inSecond = 0;
let isBusy = false;

onEvent((event) => {
  if (event.kind === 'stats') {
    isBusy = inSecond > BUSY_PER_SECOND;
    inSecond = 0;
  } else if (event.kind === 'gap' || isTold(event)) {
    // A stream begins with what was before.
    if (event.at && now() - Date.parse(event.at) < RECENT_MILLIS) inSecond++;
    events = [/** @type {Told} */ (event), ...events.slice(0, KEPT - 1)];
  }
});

/**
 * Whether an event is told at all.
 *
 * @param {{kind: string}} event
 */
export const isTold = (event) => Object.hasOwn(KINDS, event.kind);

/**
 * Whether an event is worth a line when there are many.
 *
 * @param {Told} event
 */
const matters = (event) => Boolean(event.waitedMillis) || !['granted', 'released'].includes(event.kind);

/**
 * One event as a row.
 *
 * @param {Told} event
 * @param {string} [page] the resource that all is about, which need not be told
 */
export function eventRow(event, page) {
  if (event.missed) return html`<li class="quiet">${count(event.missed)}${event.more ? ' or more' : ''} changes before are not shown</li>`;
  const isLease = event.kind === 'expired' && !event.resource;
  const isDeadlock = event.kind === 'refused' && event.reason === 'deadlock';
  const [word, colour] = isLease ? ['did not renew its lease', 'bad'] : isDeadlock ? ['was refused (deadlock)', 'bad'] : KINDS[event.kind];
  const why = event.kind === 'expired' && event.reason ? WHY[event.reason] : undefined;
  const text = event.details ?? event.reason;
  return html`<li>
    <time datetime=${event.at} title=${moment(event.at)}>${time(event.at)}</time>
    <span class="what">${event.client ? briefly(event.client, event.session) : 'somebody'}
      <span class="did ${colour}">${word}</span>
      ${event.resource && event.resource !== page ? html`<a class="plain" href=${link('resource', { name: event.resource })} title=${visible(event.resource)}>${visible(event.resource)}</a>` : nothing}
      ${event.mode && page ? mode(event.mode) : nothing}
      <span class="quiet">${isLease ? '' : why ?? took(event)}</span>
      ${text && !why && !isDeadlock ? html`<q class="quiet" title=${visible(text)}>${visible(text)}</q>` : nothing}</span></li>`;
}

/**
 * How long it took, or takes.
 *
 * @param {Told} event
 */
function took({ kind, at, client, waitedMillis, heldMillis }) {
  if (kind === 'kept' && client?.keptUntil) return `(kept ${duration(Date.parse(client.keptUntil) - Date.parse(at))})`;
  const millis = kind === 'granted' ? waitedMillis : heldMillis ?? waitedMillis;
  return millis ? `after ${duration(millis)}` : '';
}

/** The list on the first page. It stands still while somebody points at it or has the focus in it. */
export function feed() {
  /** @type {Told[]} */
  let shown = [];
  let isHeld = false;
  let timer = 0;

  const show = () => {
    timer = 0;
    if (!isHeld) shown = events.filter((event) => !isBusy || matters(event)).slice(0, SHOWN);
    changed();
  };
  const forget = onEvent((event) => {
    if (event.kind !== 'stats') timer ||= setTimeout(show, STEP_MILLIS);
  });
  /** @param {boolean} value */
  const hold = (value) => () => {
    isHeld = value;
    show();
  };
  show();

  return {
    render: () => html`<section aria-label="What changed lately" @pointerenter=${hold(true)} @pointerleave=${hold(false)} @focusin=${hold(true)} @focusout=${hold(false)}>
      <header><h2>What changed lately</h2><span class="quiet">${!isLive ? 'connecting …' : isHeld ? 'paused' : isBusy ? 'only waits' : 'live'}</span></header>
      ${shown.length ? html`<ol class="events">${repeat(shown, (event) => `${event.id} ${event.at}`, (event) => eventRow(event))}</ol>`
    : html`<p class="quiet none">${isLive ? 'Nothing has changed lately.' : 'Waiting for the server …'}</p>`}</section>`,
    stop() {
      clearTimeout(timer);
      forget();
    },
  };
}
