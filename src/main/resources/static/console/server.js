/** Questions to the HTTP API, with the token of the reader. The token stays in this tab: it is gone when the tab is. */
import { heard, unheard } from './contact.js';
import { setClock } from './format.js';
import { sentence } from './text.js';

const TOKEN = 'flomd-token';
const BASE = new URL('api/v1/', document.baseURI);
/** How long an answer may take. What changes something may wait for other nodes. */
const PATIENCE_MILLIS = { GET: 10_000, POST: 30_000, PUT: 30_000, DELETE: 30_000 };

/** What the server refused, in its own words. */
export class Problem extends Error {
  /**
   * @param {number} status
   * @param {{title?: string, detail?: string}} body
   */
  constructor(status, body) {
    super(sentence(body.detail || body.title || `the server answered ${status}`));
    this.status = status;
  }

  /** Whether another token could help. */
  get isAccess() {
    return this.status === 401 || this.status === 403;
  }

  /** Whether the same question will have the same answer. */
  get isFinal() {
    return this.status < 500 && this.status !== 408 && this.status !== 429;
  }
}

/** The token in use, for browsers that forbid storage. */
let unstored = '';

/** The token in use, or an empty text. */
export function token() {
  try {
    return sessionStorage.getItem(TOKEN) || '';
  } catch {
    return unstored;
  }
}

/**
 * Uses this token from now on; an empty one for none.
 *
 * @param {string} value
 */
export function setToken(value) {
  unstored = value;
  try {
    if (value) sessionStorage.setItem(TOKEN, value);
    else sessionStorage.removeItem(TOKEN);
  } catch {
    // It holds until the page is loaded anew.
  }
}

/** @type {(message: string) => void} */
let lapsed = () => {};

/**
 * Says what to do when the token in use is valid no more. It is forgotten before, because the server locks out those who repeat a wrong one.
 *
 * @param {(message: string) => void} listener
 */
export function onLapse(listener) {
  lapsed = listener;
}

/**
 * A name as one part of a path.
 *
 * @param {string} name
 */
export const segment = (name) => encodeURIComponent(name);

/**
 * Asks, and has the answer before its content. Throws a {@link Problem} when the server refuses, another error when nobody answers.
 *
 * @param {string} path of the route; encoded, as by `segment`
 * @param {Record<string, unknown>} parameters those without a value are left out
 * @param {RequestInit & {headers?: Record<string, string>, as?: string}} options `as` is a token to try instead of the one in use
 */
export async function request(path, parameters, { as, headers, ...options }) {
  const url = new URL(path, BASE);
  for (const [name, value] of Object.entries(parameters)) {
    if (value !== undefined && value !== null && value !== '' && value !== false) url.searchParams.set(name, String(value));
  }
  const used = as ?? token();
  const response = await fetch(url, {
    ...options, headers: { ...headers, ...(used && { Authorization: `Bearer ${used}` }) }, credentials: 'omit', cache: 'no-store',
  });
  heard();
  if (response.ok) return response;
  const problem = new Problem(response.status, await response.json().catch(() => ({})));
  if (response.status === 401 && as === undefined && used && used === token()) {
    setToken('');
    lapsed(problem.message);
  }
  throw problem;
}

/**
 * The JSON that a route answers; throws as `request` does.
 *
 * @param {string} path
 * @param {Record<string, unknown>} [parameters]
 * @param {{method?: 'GET' | 'POST' | 'PUT' | 'DELETE', as?: string, headers?: Record<string, string>, body?: URLSearchParams}} [options]
 * @returns {Promise<any>}
 */
export async function ask(path, parameters = {}, { method = 'GET', as, headers, body: form } = {}) {
  try {
    const signal = AbortSignal.timeout(PATIENCE_MILLIS[method]);
    const body = await (await request(path, parameters, { method, as, signal, body: form, headers: { ...headers, Accept: 'application/json' } })).json();
    setClock(body.at || body.now);
    return body;
  } catch (error) {
    if (error instanceof Problem) throw error;
    unheard();
    throw new Error('The server is not responding.', { cause: error });
  }
}

/**
 * Like `ask`, but returns null if the server does not know the subject.
 *
 * @param {string} path
 * @param {Record<string, unknown>} parameters
 */
export async function askIfPresent(path, parameters) {
  try {
    return await ask(path, parameters);
  } catch (error) {
    if (error instanceof Problem && error.status === 404) return null;
    throw error;
  }
}
