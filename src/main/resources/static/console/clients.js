/** Formats client names. All pages use these functions, and the format matches the log and `flom --show`. */
import { html, nothing } from './lit.js';
import { link } from './links.js';
import { visible } from './text.js';

/**
 * Returns the host name that the client reported, or else its address without the port.
 *
 * @param {Client | undefined} client
 */
export function host(client) {
  if (!client) return 'unknown';
  return visible(client.host ?? (client.transport === 'unix' ? 'localhost' : client.address.replace(/(?<=[^:]):\d+$/, '') || 'unknown'));
}

/**
 * Splits a client's name into account, program and origin. Examples are `['anna@web1', 'backup.sh[4711]', '']` and
 * `['', 'nightly', 'from 192.0.2.7']`.
 *
 * @param {Client | undefined} client
 * @returns {[string, string, string]}
 */
export function nameParts(client) {
  if (!client) return ['', 'unknown client', ''];
  const { principal, process, command, pid, user } = client;
  const program = visible(command ? `${command}${pid ? `[${pid}]` : ''}` : process ?? principal ?? '');
  if (!program) return ['', host(client), ''];
  const account = command ? visible([user, client.host].filter(Boolean).join('@')) : '';
  const origin = [principal && process ? `as ${visible(principal)}` : '', client.host ? '' : `from ${host(client)}`];
  return [account, program, origin.filter(Boolean).join(' ')];
}

/**
 * Returns the name of a client as text.
 *
 * @param {Client | undefined} client
 */
export const clientName = (client) => nameParts(client).filter(Boolean).join(' ');

/**
 * Shows the name of a client, with a link to its session if one is given.
 *
 * @param {Client | undefined} client
 * @param {string} [session]
 */
export function person(client, session) {
  const [account, program, origin] = nameParts(client);
  const text = html`${account ? html`<span class="account">${account} </span>` : nothing}<span class="program">${program}</span>${
    origin ? html`<span class="account"> ${origin}</span>` : nothing}`;
  return session ? html`<a class="client plain" href=${link('session', { id: session })} title=${clientName(client)}>${text}</a>`
    : html`<span class="client" title=${clientName(client)}>${text}</span>`;
}
