/** Renders the description of a lock or a waiting request: its client, its options, its related locks and its reason. */
import { html, nothing } from './lit.js';
import { person } from './clients.js';
import { count, counted, left, moment, now } from './format.js';
import { mode } from './parts.js';
import { visible } from './text.js';

/**
 * Returns the resource name that the client requested. For a job under a reservation, it differs from the name that the
 * server lists.
 *
 * @param {LockRequest} request
 */
export const requestedName = (request) => request.under?.requested ?? request.name;

/**
 * Renders a short label for a lock, or nothing if the text is empty.
 *
 * @param {string | false | undefined | 0} text
 * @param {string} [title]
 */
export const tag = (text, title) => (text ? html`<span class="tag" title=${title ?? nothing}>${text}</span> ` : nothing);

/**
 * Shows the reason that a client has given.
 *
 * @param {string | undefined} text
 */
export const reason = (text) => (text ? html`<span class="reason" title=${visible(text)}>${visible(text)}</span>` : nothing);

/**
 * Renders the time remaining until a lease expires or a kept or stopping lock is released.
 *
 * @param {Client | undefined} client
 * @param {boolean} [hasJobs] whether jobs under the lock may keep it for longer
 */
export function term(client, hasJobs = false) {
  if (client?.stoppingUntil) {
    const title = 'The client has lost the lock, which passes on once the client has stopped.';
    if (Date.parse(client.stoppingUntil) <= now()) return tag(hasJobs ? 'stopping until its jobs finish' : 'stopping', title);
    return tag(`stopping, ${left(client.stoppingUntil)}${hasJobs ? ' or more' : ''} left`, title);
  }
  if (client?.keptUntil) {
    if (Date.parse(client.keptUntil) <= now()) return tag(hasJobs ? 'kept until its jobs finish' : 'kept', 'The client no longer needs the lock.');
    return tag(`kept, free in ${left(client.keptUntil)}${hasJobs ? ' or later' : ''}`, `The client no longer needs the lock. It is kept until ${moment(client.keptUntil)}.`);
  }
  if (client?.promisedUntil) {
    return tag(`not returned, ${left(client.promisedUntil)} left`, 'The client has not returned since its server stopped. Its jobs may run for this long.');
  }
  return client?.leaseUntil ? tag(`lease, ${left(client.leaseUntil)} left`, 'The lease expires after this time unless its client renews it.') : nothing;
}

/** @param {Several} several */
function severalTag({ complete, locks }) {
  const held = locks.filter((lock) => lock.held).length;
  const title = locks.map((lock) => `${visible(lock.name)} (${lock.held ? 'held' : 'not yet held'})`).join(', ');
  return tag(complete ? `1 of ${locks.length} locks` : `has ${held} of ${locks.length} locks`, `One request for ${title}`);
}

/**
 * Shows what distinguishes a request from a plain exclusive one, followed by its reason.
 *
 * @param {LockRequest & {jobs?: Jobs}} request
 */
export function details(request) {
  const { quantity, element, priority, group, several, under, jobs } = request;
  return html`${request.mode === 'EX' ? nothing : html`${mode(request.mode)} `}${tag(element ? visible(element) : quantity && counted(quantity, 'unit'))}${
    tag(priority && `priority ${priority}`)}${tag(group && `group ${visible(group)}`)}${several ? severalTag(several) : nothing}${
    under ? tag('under reservation', under.name && `Runs under the lock on ${visible(under.name)}${under.reason ? `: ${visible(under.reason)}` : ''}`) : nothing}${
    tag(jobs && `reservation, ${counted(jobs.count, 'job')}`, 'Jobs are waiting or running under this lock.')}${term(request.client, Boolean(jobs))}${reason(request.reason)}`;
}

/**
 * Lists the other locks of a request for multiple locks.
 *
 * @param {LockRequest} request
 */
export function siblings(request) {
  const rest = request.several?.locks.filter(({ name }) => name !== requestedName(request)) ?? [];
  return rest.length ? html`<div class="detail">Requested together with ${
    rest.map(({ name, held }) => `${visible(name)} (${held ? 'held' : 'not yet held'})`).join(', ')}</div>` : nothing;
}

/**
 * Shows a client and, below it, the details of its request.
 *
 * @param {LockRequest} request
 * @param {{more?: string, isLinked?: boolean}} [options] `more` follows the client, as `+2 more`
 */
export const claim = (request, { more = '', isLinked = true } = {}) => html`<div class="person">${person(request.client, isLinked ? request.session : undefined)}${
  more ? html` <span class="more">${more}</span>` : nothing}</div><div class="detail">${details(request)}</div>`;

/**
 * Returns the label for all items but the first: `+2 more` for three items, and an empty string for one.
 *
 * @param {number} all
 */
export const others = (all) => (all > 1 ? `+${count(all - 1)} more` : '');
