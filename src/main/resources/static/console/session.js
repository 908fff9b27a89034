/** The page of one session: its client, its locks and its waiting requests. */
import { html, nothing } from './lit.js';
import { clientName, host } from './clients.js';
import { left, moment, stamp } from './format.js';
import { resourceName, since } from './parts.js';
import { endSession, releaseButton } from './release.js';
import { details, requestedName, siblings } from './requests.js';
import { ask, segment } from './server.js';
import { visible } from './text.js';
import { view } from './view.js';

const LIMIT = 500;

/**
 * Shows the session with this id.
 *
 * @param {Record<string, string | undefined>} parameters
 */
export function session({ id = '' }) {
  const shown = view(() => /** @type {Promise<Session>} */ (ask(`sessions/${segment(id)}`, { limit: LIMIT })), (event) => !event.session || event.session === id);
  return {
    title: `Session ${id}`,
    refresh: shown.refresh,
    stop: shown.stop,
    render: () => html`<header class="page"><h1>Session ${visible(id)}</h1><button @click=${() => endSession(id)}>End session…</button></header>
      ${shown.render((state) => html`
        <section aria-label="Client"><dl class="facts wide">${facts(state).map(([title, value]) => (value ? html`<dt>${title}</dt><dd class="long">${value}</dd>` : nothing))}</dl></section>
        ${locks('Holds', 'Hold time', state.holds, Boolean(state.next))}
        ${locks('Waits for', 'Wait time', state.awaits, Boolean(state.next))}`)}`,
  };
}

/**
 * Returns what is known about the session, as titles and values.
 *
 * @param {Session} session
 * @returns {[string, unknown][]}
 */
const facts = ({ client, since: start }) => [
  ['Client', clientName(client)],
  ['Host', client.host && host(client)],
  ['Certificate', client.principal && visible(client.principal)],
  ['Address', client.address && `${visible(client.address)} (${client.transport})`],
  ['Machine ID', client.peerId && visible(client.peerId)],
  [client.transport === 'http' ? 'Opened' : 'Connected', html`${moment(start)} <span class="quiet">${since(start)} ago</span>`],
  ['Restart', client.promisedUntil && `The client has not returned. Its jobs may run for another ${left(client.promisedUntil)}`],
  ['Stopping', client.stoppingUntil && `The client has lost its lock, and has at most ${left(client.stoppingUntil)} left to stop`],
  ['Lease', client.leaseUntil && `Expires in ${left(client.leaseUntil)}, unless the client renews it`],
];

/**
 * Shows a table of locks or waiting requests.
 *
 * @param {string} title
 * @param {string} timeTitle
 * @param {(Holder | Waiter)[]} all
 * @param {boolean} isCut whether the session has more than the page shows
 */
const locks = (title, timeTitle, all, isCut) => html`<section aria-label=${title}><header><h2>${title}</h2>${isCut ? html`<span class="quiet">There may be more.</span>` : nothing}</header>
  ${all.length ? html`<table class="rows people"><thead><tr><th scope="col">Resource</th>
      <th scope="col" class="c-since">Since</th><th scope="col" class="c-time">${timeTitle}</th><th scope="col" class="c-act"><span class="unseen">Action</span></th></tr></thead>
    <tbody>${all.map((lock) => html`<tr><td class="c-who">${resourceName(requestedName(lock))}<div class="detail">${details(lock)}</div>${siblings(lock)}</td>
      <td class="c-since quiet">${stamp(lock.since)}</td><td class="c-time">${since(lock.since)}</td><td class="c-act">${'token' in lock ? releaseButton(lock) : nothing}</td></tr>`)}</tbody></table>`
    : html`<p class="quiet none">${isCut ? 'None on the first page.' : 'Nothing.'}</p>`}</section>`;
