/** Shows the data that a page has loaded from the server. If a reload fails, the last response stays visible and is marked with its age. */
import { html, nothing } from './lit.js';
import { openAccess } from './access.js';
import { isAway } from './contact.js';
import { duration, now, time } from './format.js';
import { keepFresh } from './fresh.js';
import { Problem } from './server.js';
import { changed, cluster, hasPeers, info } from './state.js';

/**
 * Keeps the result of `load` up to date, and renders it.
 *
 * @template T
 * @param {() => Promise<T>} load
 * @param {(event: StreamEvent) => boolean} [concerns] whether an event may have changed the answer
 */
export function view(load, concerns) {
  /** @type {T | null} */
  let answer = null;
  /** @type {unknown} */
  let problem = null;
  let atMillis = 0;
  const fresh = keepFresh(async () => {
    try {
      answer = await load();
      atMillis = now();
      problem = null;
    } catch (error) {
      problem = error;
    }
    changed();
  }, concerns);
  return {
    refresh: fresh.now,
    stop: fresh.stop,
    /** @param {(answer: T) => unknown} body */
    render(body) {
      if (answer === null || (problem instanceof Problem && problem.isFinal)) return problem ? trouble(problem) : nothing;
      const isOld = problem !== null || isAway();
      return html`${isOld ? outdated(problem, atMillis) : nothing}<div class=${isOld ? 'old' : ''}>${body(answer)}</div>`;
    },
  };
}

/** Returns a sentence that explains what happens to locks if the server has stopped. */
const meaning = () => (info?.alone === true ? 'If this server in memory has stopped, all its locks are lost.'
  : hasPeers() ? 'If only this node has stopped, the other nodes continue, and only its own clients lose their locks.'
    : cluster ? 'If this server has stopped, leases and keep times survive its restart.' : '');

/**
 * Renders a warning that the content below it may be out of date.
 *
 * @param {unknown} problem
 * @param {number} atMillis
 */
const outdated = (problem, atMillis) => html`<div class="outdated">
  <p role="alert"><b>${problem instanceof Problem ? problem.message : 'The server is not responding.'}</b> This page shows the state at ${time(atMillis)}.
    ${problem instanceof Problem ? nothing : meaning()}</p>
  <span>${duration(Math.max(1000, now() - atMillis))} ago</span></div>`;

/**
 * Renders the error that replaces content that could not be loaded.
 *
 * @param {unknown} problem
 */
function trouble(problem) {
  if (!(problem instanceof Problem)) {
    return html`<div class="empty" role="alert"><h2>The server is not responding</h2><p>The console retries every few seconds. ${meaning()}</p></div>`;
  }
  return html`<div class="empty" role="alert"><h2>${problem.status === 404 ? 'Not found' : problem.isAccess ? 'A token is required' : 'Refused'}</h2>
    <p>${problem.message}</p>
    ${problem.isAccess ? html`<p><button class="primary" @click=${openAccess}>Enter a token</button></p>` : nothing}</div>`;
}
