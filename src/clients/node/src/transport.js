import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { RefusedError, UnavailableError, errorOf } from './errors.js';

/**
 * @import { ClientOptions } from './api.js'
 * @import { Problem } from './errors.js'
 */

/**
 * The members of the server's responses that the library reads.
 *
 * @typedef {object} Answer
 * @property {string} [state]
 * @property {string} [token]
 * @property {string} [element]
 * @property {string[]} [elements]
 * @property {string} [warning]
 * @property {string | { number: number, reason: string, detail?: string }[]} [lost]
 */

/**
 * @typedef {object} SendOptions
 * @property {number} [pollMs] how long the server may delay its response
 * @property {AbortSignal} [signal]
 * @property {boolean} [background] whether the program may exit while the request is under way
 */

const MAX_RESPONSE_LENGTH = 1 << 20;
const TOO_OLD = "this release of flomd is too old for the library, because it lacks the parameter 'kind'";
const MISDIRECTED_REQUEST = 421;
const UNKNOWN_HOST = 'the server does not accept this host name (status 421); add it to flom.http.allowed-hosts';

/** Sends each request to the first server that can answer it. */
export class Transport {
  #servers;
  #token;
  #timeoutMs;
  #first = 0;

  /**
   * @param {readonly string[]} urls
   * @param {ClientOptions['token']} token
   * @param {string | undefined} caFile
   * @param {number} timeoutMs the longest time that one server may take to answer
   */
  constructor(urls, token, caFile, timeoutMs) {
    if (urls.length === 0) throw new TypeError('at least one URL is required');
    const ca = caFile ? readFileSync(caFile) : undefined;
    this.#servers = urls.map((url) => new Server(url.trim(), ca));
    this.#token = token;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Tries each server once. All requests of the API are idempotent, so callers may repeat them.
   *
   * @param {string} method
   * @param {string} path
   * @param {string} secret
   * @param {object} parameters
   * @param {SendOptions} [options]
   * @returns {Promise<Answer>}
   */
  async send(method, path, secret, parameters, { pollMs = 0, signal, background = false } = {}) {
    const body = Buffer.from(JSON.stringify(parameters));
    const headers = {
      'Flom-Lease': secret,
      'Content-Type': 'application/json',
      'Content-Length': body.length,
      ...(await this.#authorization()),
    };
    const exchange = { method, path, headers, body, timeoutMs: this.#timeoutMs + pollMs, signal, background };
    const failures = [];
    let problem;
    let permanent = 0;
    for (const server of [...this.#servers.slice(this.#first), ...this.#servers.slice(0, this.#first)]) {
      const { status, answer, failure, untrusted } = await server.exchange(exchange);
      signal?.throwIfAborted();
      if (answer && status < 300) return answer;
      const tooOld = answer?.parameter === 'kind';
      if (answer && status < 500 && !tooOld) throw errorOf(answer);
      if (tooOld || untrusted || status === MISDIRECTED_REQUEST) permanent++;
      problem = answer ?? problem;
      failures.push(`${server.url}: ${tooOld ? TOO_OLD : (failure ?? answer?.detail ?? `status ${status}`)}`);
      this.#first = (this.#servers.indexOf(server) + 1) % this.#servers.length;
    }
    throw new (permanent === failures.length ? RefusedError : UnavailableError)(failures.join('; '), problem);
  }

  async #authorization() {
    const token = (typeof this.#token === 'function' ? await this.#token() : this.#token)?.trim();
    if (!token) return {};
    if (!/^[!-~]+$/.test(token)) throw new TypeError('the token must consist of visible ASCII characters');
    return { Authorization: `Bearer ${token}` };
  }
}

/** One address and its idle connections. */
class Server {
  #protocol;
  #agent;

  /**
   * @param {string} url
   * @param {Buffer | undefined} ca
   */
  constructor(url, ca) {
    if (!/^https?:\/\/[^@?#]+$/.test(url) || !URL.canParse(url)) {
      // The message omits the URL, which may contain a password.
      throw new TypeError('a URL must have the form http[s]://host[:port][/path], without credentials or a query');
    }
    this.#protocol = url.startsWith('https') ? https : http;
    if (ca && this.#protocol === http)
      throw new TypeError(`a certificate authority is set, but ${url} does not use https`);
    this.url = url.replace(/\/+$/, '');
    this.#agent = new this.#protocol.Agent({ keepAlive: true, ca });
  }

  /**
   * Sends one request. A failure is a result, so that no error of Node, which may refer to the headers, escapes.
   *
   * @param {{ method: string, path: string, headers: http.OutgoingHttpHeaders, body: Buffer, timeoutMs: number,
   *   signal: AbortSignal | undefined, background: boolean }} exchange
   * @returns {Promise<{ status: number, answer?: Answer & Problem, failure?: string, untrusted?: boolean }>}
   */
  async exchange(exchange) {
    const { method, path, headers, body, timeoutMs, signal, background } = exchange;
    const request = this.#protocol.request(`${this.url}/api/v1/lease${path}`, {
      method,
      headers,
      signal,
      agent: this.#agent,
    });
    if (background) request.once('socket', (socket) => socket.unref());
    const timer = setTimeout(() => request.destroy(new Error('timed out')), timeoutMs).unref();
    try {
      /** @type {http.IncomingMessage} */
      const response = await new Promise((resolve, reject) => {
        request.on('response', resolve).on('error', reject).end(body);
      });
      let text = '';
      for await (const chunk of response.setEncoding('utf8')) {
        text += chunk;
        if (text.length > MAX_RESPONSE_LENGTH) break;
      }
      const status = response.statusCode ?? 0;
      if (status === MISDIRECTED_REQUEST) return { status, failure: UNKNOWN_HOST };
      const answer = parse(text);
      return answer ? { status, answer } : { status, failure: `status ${status}, which is not a flomd response` };
    } catch (error) {
      const { code, message } = /** @type {NodeJS.ErrnoException} */ (error);
      // The server may have closed the idle connection.
      if (request.reusedSocket && (code === 'ECONNRESET' || code === 'EPIPE')) return this.exchange(exchange);
      return { status: 0, failure: message || code, untrusted: /CERT|UNABLE_TO_VERIFY/.test(code ?? '') };
    } finally {
      clearTimeout(timer);
    }
  }
}

/**
 * @param {string} text
 * @returns {(Answer & Problem) | undefined}
 */
function parse(text) {
  try {
    return text.trimStart().startsWith('{') ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
