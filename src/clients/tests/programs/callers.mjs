// Makes concurrent calls with one client, and reports how each one ends.
import { createInterface } from 'node:readline';
import { Client } from '../../node/src/index.js';
import { FakeClient } from '../../node/src/testing.js';
import { clocks } from '../../node/src/time.js';

const name = process.argv[3];
const options = JSON.parse(process.argv[4]);
const client = new Client(undefined, options);
new FakeClient({ maxOutageWaiters: options.maxOutageWaiters });
/** @type {AbortController[]} */
const controllers = [];

/** @param {number} waitMs */
async function call(waitMs) {
  const controller = new AbortController();
  const { signal } = controller;
  controllers.push(controller);
  const outcome = await client
    .withLock(name, { shared: true, waitMs, signal }, () => ({ event: 'done' }))
    .catch((error) => ({ event: signal.aborted ? 'cancelled' : 'error', type: error.name, message: error.message }));
  console.log(JSON.stringify(outcome));
}

for await (const line of createInterface({ input: process.stdin })) {
  const { command, count, waitMs } = JSON.parse(line);
  if (command === 'call') for (let i = 0; i < count; i++) void call(waitMs);
  else if (command === 'cancel') controllers.forEach((controller) => controller.abort());
  else clocks.wall = () => Date.now() + 36_000;
}
