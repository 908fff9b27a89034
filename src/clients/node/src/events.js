'use strict';

const { once } = require('./builtins.js').events;
const { readSync } = require('./builtins.js').fs;
const http = require('./builtins.js').http;
const net = require('./builtins.js').net;
const { Duplex } = require('./builtins.js').stream;
const { finished } = require('./builtins.js').streamPromises;
const tls = require('./builtins.js').tls;
const { startTimeout } = require('./time.js');

/** @import { IncomingMessage, OutgoingHttpHeaders } from 'node:http' */
/** @import { Socket } from 'node:net' */
/** @import { Transport } from './transport.js' */
/** @typedef {{ number?: number, reason?: string, loss?: string, promise?: number, graceMs?: number }} LeaseEvent */

// The server sends a heartbeat at least every 15 seconds.
const MAX_SILENCE_MS = 20_000;
const MAX_EVENT_LENGTH = 1 << 16;

/** One event stream of a lease. Its connection also shows the server that this process lives. */
class EventStream {
  #controller = new AbortController();
  /** @type {Socket | undefined} */
  #socket;
  #isReporting = false;
  #rest = '';

  close() {
    this.#controller.abort();
  }

  /**
   * Reports the events that have arrived, without a turn of the event loop, in which the application could go on
   * working without its lock. Does nothing where Node does not reveal the descriptor, as on Windows.
   */
  catchUp() {
    if (!this.#socket || this.#isReporting) return;
    try {
      const buffer = Buffer.allocUnsafe(MAX_EVENT_LENGTH);
      const length = readSync(Object(this.#socket)._handle.fd, buffer);
      if (length > 0) this.#socket.emit('data', buffer.subarray(0, length));
    } catch {
      // Nothing has arrived, or the connection has ended.
    }
  }

  /**
   * Reads the stream until it ends, fails or is closed.
   *
   * @param {Transport} transport
   * @param {OutgoingHttpHeaders} headers
   * @param {number | undefined} attachment
   * @param {(kind: string | undefined, event: LeaseEvent) => void} onEvent a heartbeat has no kind
   */
  async read(transport, headers, attachment, onEvent) {
    const [server] = transport.servers;
    const url = new URL(`${server.url}/api/v1/lease/events?renew=false`);
    const isSecure = url.protocol === 'https:';
    const host = url.hostname.replace(/^\[|]$/g, '');
    const { signal } = this.#controller;
    const socket = net
      .connect({ host, port: Number(url.port || (isSecure ? 443 : 80)), allowHalfOpen: true, noDelay: true })
      .unref();
    const plain = closedOnlyByReset(socket);
    let cancelTimeout = startTimeout(transport.timeoutMs, () => this.close());
    try {
      await once(socket, 'connect', { signal });
      const address = `${socket.localAddress}:${socket.localPort}`;
      if (attachment) url.searchParams.set('attach', `${attachment}@${address}`);
      const allHeaders = { ...headers, Host: url.host, ...(!attachment && { 'Flom-Watch': address }) };
      const createConnection = () =>
        isSecure
          ? tls.connect({ socket: plain, host, servername: net.isIP(host) ? undefined : host, ca: server.ca })
          : plain;
      /** @type {IncomingMessage} */
      const response = await new Promise((resolve, reject) => {
        http
          .get({ path: url.pathname + url.search, headers: allHeaders, createConnection, signal }, resolve)
          .on('error', reject);
      });
      if (response.statusCode !== 200) return;
      this.#socket = socket;
      response.setEncoding('utf8').on('data', (chunk) => {
        cancelTimeout();
        cancelTimeout = startTimeout(MAX_SILENCE_MS, () => this.close());
        this.#report(chunk, onEvent);
      });
      await finished(response);
    } finally {
      this.#socket = undefined;
      cancelTimeout();
      plain.destroy();
    }
  }

  /**
   * @param {string} chunk
   * @param {(kind: string | undefined, event: LeaseEvent) => void} onEvent
   */
  #report(chunk, onEvent) {
    const events = (this.#rest + chunk).split('\n\n');
    this.#rest = events.pop() ?? '';
    if (this.#rest.length > MAX_EVENT_LENGTH) return this.close();
    this.#isReporting = true;
    try {
      for (const event of events)
        onEvent(/^event: (.*)/m.exec(event)?.[1], JSON.parse(/^data: ([^\n]*)/m.exec(event)?.[1] ?? '{}'));
    } catch {
      this.close();
    } finally {
      this.#isReporting = false;
    }
  }
}

/**
 * Keeps the promise that only the end of the process closes the connection in an orderly way. HTTP and TLS close their
 * socket after any error, so they get this wrapper instead.
 *
 * @param {Socket} socket
 */
function closedOnlyByReset(socket) {
  const wrapper = new Duplex({
    read() {},
    write(chunk, _encoding, done) {
      socket.write(chunk, done);
    },
    destroy(error, done) {
      if (socket.connecting || socket.destroyed) socket.destroy();
      else socket.resetAndDestroy();
      done(error);
    },
  });
  socket
    .on('data', (chunk) => wrapper.push(chunk))
    .on('end', () => wrapper.push(null))
    .on('error', (error) => wrapper.destroy(error));
  return wrapper.on('error', () => {});
}

exports.EventStream = EventStream;
