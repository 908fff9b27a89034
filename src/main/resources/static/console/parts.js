/** Small elements that several pages show. */
import { html, nothing, ref } from './lit.js';
import { age, moment } from './format.js';
import { link } from './links.js';
import { shortened, visible } from './text.js';

/**
 * The meaning of each lock mode, which FLoM abbreviates.
 *
 * @type {Record<string, string>}
 */
export const MODES = {
  NL: 'null lock: blocks no other lock',
  CR: 'concurrent read',
  CW: 'concurrent write',
  PR: 'protected read: shared with other readers',
  PW: 'protected write: shared only with mode CR',
  EX: 'exclusive',
};
const NAME_LENGTH = 60;

/**
 * Renders the time elapsed since a timestamp, with the exact time as a tooltip.
 *
 * @param {string | undefined} iso
 */
export const since = (iso) => (iso ? html`<time datetime=${iso} title=${`since ${moment(iso)}`}>${age(iso)}</time>` : nothing);

/**
 * Renders a lock mode, with its meaning as a tooltip.
 *
 * @param {string} name
 */
export const mode = (name) => html`<abbr class="tag mode" title=${MODES[name] ?? ''}>${name}</abbr>`;

/**
 * Shows the name of a resource as a link to its page. The middle of a very long name is left out.
 *
 * @param {string} name
 */
export const resourceName = (name) => html`<a class="name" href=${link('resource', { name })} title=${visible(name)}>${shortened(visible(name), NAME_LENGTH)}</a>`;

/**
 * Sets style properties on an element. This is done from script, because the content security policy forbids inline
 * styles.
 *
 * @param {Partial<Record<'left' | 'width' | 'top' | 'height', string>>} properties
 */
export const placed = (properties) => ref((element) => {
  if (element instanceof HTMLElement) Object.assign(element.style, properties);
});

/** Explains how to take a lock, in place of an empty list. */
export const lesson = () => html`<div class="empty"><h2>No locks are held</h2>
  <p>This command holds a lock for five minutes:</p>
  <pre><code>flom -r /backup -- sleep 300</code></pre>
  <p>Run it in a second terminal to see it wait.</p></div>`;
