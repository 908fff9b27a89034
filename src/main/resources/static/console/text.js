/**
 * Escapes and shortens text that clients supply, so that it cannot mislead the reader. The escapes match those of the
 * log and the `flom` command.
 */

/**
 * Matches invisible and control characters, such as U+202E, which reverses the text direction. It also matches the
 * backslash, so that a name cannot imitate an escape.
 */
const UNSEEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}\\]/gu;
/** Matches text that needs no escaping. This is a fast path, because it covers most names. */
const PLAIN = /^[ -[\]-~]*$/;
/** @type {Record<string, string>} */
const SHORT = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '\\': '\\\\' };

/**
 * Returns the text with its invisible characters escaped.
 *
 * @param {string} text
 */
export const visible = (text) => (PLAIN.test(text) ? text : text.replace(UNSEEN, (found) => SHORT[found]
  ?? Array.from({ length: found.length }, (_, at) => `\\u${found.charCodeAt(at).toString(16).padStart(4, '0')}`).join('')));

/**
 * Shortens the text to `most` characters by removing its middle, because the end of a name is often more informative.
 *
 * @param {string} text
 * @param {number} most
 */
export function shortened(text, most) {
  if (text.length <= most) return text;
  const characters = Array.from(text);
  const tail = Math.floor(most / 3);
  return characters.length <= most ? text : `${characters.slice(0, most - tail - 1).join('')}…${characters.slice(-tail).join('')}`;
}

/**
 * Turns a message from the server into a sentence by capitalizing it and adding a full stop.
 *
 * @param {string} text
 */
export const sentence = (text) => `${text[0].toUpperCase()}${text.slice(1)}${/[.!?]$/.test(text) ? '' : '.'}`;
