/** Builds and parses the URLs of the console's pages. */

/**
 * Returns the URL of a page. Parameters without a value are omitted.
 *
 * @param {string} page
 * @param {Record<string, string | undefined>} [parameters]
 */
export function link(page, parameters = {}) {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) if (value) query.set(name, value);
  return `#/${page}${query.size ? `?${query}` : ''}`;
}

/** Returns the page and the parameters of the current URL, such as `#/resources?contains=backup`. */
export function here() {
  const [path, query = ''] = location.hash.replace(/^#\/?/, '').split(/\?(.*)/s);
  return { path, parameters: /** @type {Record<string, string | undefined>} */ (Object.fromEntries(new URLSearchParams(query))) };
}
