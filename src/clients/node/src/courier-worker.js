'use strict';

// The worker thread of a Courier. It answers each token with whether it has renewed the lease.
const { workerData } = require('./builtins.js').workerThreads;
const { Transport } = require('./transport.js');

const { port, secret, timeoutMs, urls, ca } = workerData;
let token = '';
const transport = new Transport(urls, () => token, ca, timeoutMs);
port.on('message', (/** @type {{ token: string, promise: number }} */ renewal) => {
  token = renewal.token;
  transport.send('PUT', '', secret, {}, { promise: renewal.promise }).then(
    () => port.postMessage(true),
    () => port.postMessage(false),
  );
});
