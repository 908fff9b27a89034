'use strict';

const { once } = require('node:events');
const http = require('node:http');
const net = require('node:net');
const { Duplex } = require('node:stream');
const tls = require('node:tls');
const { startTimeout } = require('./time.js');

/** @import { Transport } from './transport.js' */
/** @typedef {{ number?: number, reason?: string, loss?: string }} LeaseEvent */

// The server sends a heartbeat at least every 15 seconds.
const MAX_SILENCE_MS = 20_000;
const MAX_EVENT_LENGTH = 1 << 16;

/**
 * Reads the event stream of a lease until it ends, fails or is aborted. Its connection also shows the server that this
 * process lives.
 *
 * @param {Transport} transport
 * @param {string} secret
 * @param {number | undefined} attachment
 * @param {AbortController} controller
 * @param {(kind: string | undefined, event: LeaseEvent) => void} onEvent a heartbeat has no kind
 */
async function readEvents(transport, secret, attachment, controller, onEvent) {
  const headers = await transport.headers(secret);
  const [server] = transport.servers;
  const url = new URL(`${server.url}/api/v1/lease/events?renew=false`);
  const isSecure = url.protocol === 'https:';
  const host = url.hostname.replace(/^\[|]$/g, '');
  const { signal } = controller;
  const socket = net
    .connect({ host, port: Number(url.port || (isSecure ? 443 : 80)), allowHalfOpen: true, noDelay: true })
    .unref();
  const plain = closedOnlyByReset(socket);
  let cancelTimeout = startTimeout(transport.timeoutMs, () => controller.abort());
  try {
    await once(socket, 'connect', { signal });
    if (attachment) url.searchParams.set('attach', `${attachment}@${socket.localAddress}:${socket.localPort}`);
    const createConnection = () =>
      isSecure
        ? tls.connect({ socket: plain, host, servername: net.isIP(host) ? undefined : host, ca: server.ca })
        : plain;
    /** @type {http.IncomingMessage} */
    const response = await new Promise((resolve, reject) => {
      http
        .get(
          { path: url.pathname + url.search, headers: { ...headers, Host: url.host }, createConnection, signal },
          resolve,
        )
        .on('error', reject);
    });
    if (response.statusCode !== 200) return;
    let rest = '';
    for await (const chunk of response.setEncoding('utf8')) {
      cancelTimeout();
      cancelTimeout = startTimeout(MAX_SILENCE_MS, () => controller.abort());
      const events = (rest + chunk).split('\n\n');
      rest = events.pop() ?? '';
      if (rest.length > MAX_EVENT_LENGTH) return;
      for (const event of events)
        onEvent(/^event: (.*)/m.exec(event)?.[1], JSON.parse(/^data: ([^\n]*)/m.exec(event)?.[1] ?? '{}'));
    }
  } finally {
    cancelTimeout();
    plain.destroy();
  }
}

/**
 * Keeps the promise that only the end of the process closes the connection in an orderly way. HTTP and TLS close their
 * socket after any error, so they get this wrapper instead.
 *
 * @param {net.Socket} socket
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

exports.readEvents = readEvents;
