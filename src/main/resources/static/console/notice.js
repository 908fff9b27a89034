/** A short notice that confirms the last action and disappears automatically. */
import { html, nothing } from './lit.js';
import { changed } from './state.js';

const SHOWN_MILLIS = 8000;
let text = '';
let timer = 0;

/**
 * Shows a notice.
 *
 * @param {string} message
 */
export function say(message) {
  text = message;
  clearTimeout(timer);
  timer = setTimeout(() => say(''), SHOWN_MILLIS);
  changed();
}

/** Renders the current notice. */
export const notice = () => (text ? html`<p>${text}</p>` : nothing);
