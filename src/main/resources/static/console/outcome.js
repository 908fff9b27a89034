/**
 * Describes what releasing a lock would do. The server simulates the release on a copy of its table, and this file only
 * formats the result.
 */
import { html, nothing } from './lit.js';
import { atMost, count, counted } from './format.js';
import { claim, requestedName } from './requests.js';
import { visible } from './text.js';

const FENCING = 'The client may keep working until it notices that it has lost the lock.';

/**
 * Says when a revoked lock becomes free.
 *
 * @param {number} millis the longest time that its holder has to stop
 */
export const onceStopped = (millis) => `once the client has stopped, at the latest after ${atMost(millis)}`;

/**
 * Describes the outcome for other clients, and then for the holder.
 *
 * @param {Grant} grant
 */
export function outcome({ holder, outcome: known }) {
  if (!known) {
    return html`<div id="outcome" class="outcome"><p class="summary">The outcome cannot be predicted, because too many locks and requests are involved.</p>
      <p class="quiet">${isConnection(holder) ? 'The client may be disconnected and lose its other locks. ' : ''}${FENCING}</p></div>`;
  }
  const name = requestedName(holder);
  return html`<div id="outcome" class="outcome">
    <p class="summary">${summary(holder, known)}</p>
    ${group('Granted next', known.granted, name)}
    ${group('Also released', known.alsoReleased, name)}
    ${group('Cancelled', known.cancelled, name)}
    ${group('Still holding', known.holders, name)}
    ${group('Still waiting', known.waiters, name)}
    <p class="quiet">${effect(holder, known)}</p></div>`;
}

/** @param {Holder} holder */
const isConnection = ({ client }) => !client?.leaseUntil && !client?.keptUntil && !client?.stoppingUntil && !client?.promisedUntil;

/**
 * @param {number} number
 * @param {string} one
 * @param {string} many
 */
const sentenceFor = (number, one, many) => (number ? `${count(number)} ${number === 1 ? one : many}` : '');

/**
 * @param {Holder} holder
 * @param {Outcome} known
 */
function summary(holder, { granted, holders, waiters, alsoReleased, cancelled, stoppingMillis }) {
  const unused = holder.under ? 'No other job under the reservation holds this lock.' : 'The lock will be free.';
  return [
    stoppingMillis ? `The lock passes on ${onceStopped(stoppingMillis)}.` : '',
    sentenceFor(granted.total, 'waiting request will be granted.', 'waiting requests will be granted.'),
    holders.total ? `${counted(holders.total, 'other holder')} will remain.` : '',
    granted.total || holders.total || waiters.total ? '' : unused,
    sentenceFor(waiters.total, 'request will keep waiting.', 'requests will keep waiting.'),
    sentenceFor(alsoReleased.total, 'other lock will be released.', 'other locks will be released.'),
    sentenceFor(cancelled.total, 'waiting request will be cancelled.', 'waiting requests will be cancelled.'),
  ].filter(Boolean).map((text) => html`<span>${text} </span>`);
}

/**
 * @param {string} title
 * @param {Some<LockRequest>} some
 * @param {string} name the name of the released lock; a request shows its own name only if it differs
 */
function group(title, { total, first }, name) {
  return total ? html`<div class="group" role="group" aria-label=${title}><h3>${title}</h3><ul>
    ${first.map((request) => html`<li>${requestedName(request) === name ? nothing : html`<div class="name long">${visible(requestedName(request))}</div>`}${
    claim(request, { isLinked: false })}</li>`)}
    ${total > first.length ? html`<li class="quiet">and ${count(total - first.length)} more</li>` : nothing}</ul></div>` : nothing;
}

/**
 * Describes what happens to the holder.
 *
 * @param {Holder} holder
 * @param {Outcome} known
 */
function effect(holder, { disconnects, stoppingMillis }) {
  if (holder.client?.stoppingUntil) return 'The client has already lost this lock, and may still be working.';
  if (holder.client?.keptUntil) return 'The client no longer needs this lock. The lock will be released before its keep time has elapsed.';
  if (holder.several?.complete === false) return 'The client is still waiting for other locks in the same request. The whole request will be refused.';
  const fencing = stoppingMillis ? '' : FENCING;
  if (disconnects) return `The client will be disconnected. ${fencing}`;
  if (holder.several) return `The client will be notified, and will keep the other locks in its request until its job finishes. ${fencing}`;
  return isConnection(holder) ? `The client will be notified and will stay connected. ${fencing}` : `The client will keep its lease. ${fencing}`;
}
