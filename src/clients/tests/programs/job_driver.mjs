// Calls scheduled jobs as a scenario commands, in the spelling of Python. Usage: job_driver.mjs node OPTIONS
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, LockBusyError } from '../../node/src/index.js';
import { FakeClient } from '../../node/src/testing.js';

const millis = (/** @type {number | undefined} */ seconds) => seconds && seconds * 1000;
const emit = (/** @type {string} */ event, members = {}) => console.log(JSON.stringify({ event, ...members }));
const { fake, url, ttl, timeout } = JSON.parse(process.argv[3]);
const client = fake ? new FakeClient() : new Client(url, { ttlMs: millis(ttl), timeoutMs: millis(timeout) });
let controller = new AbortController();
/** @type {(ending: string) => void} */
let finish = () => {};

async function work() {
  emit('working');
  const ending = await new Promise((resolve) => (finish = resolve));
  if (ending === 'raise') throw new LockBusyError('the work needs another lock');
  if (ending === 'cancel') await sleep(0, undefined, { signal: controller.signal });
  return 'done';
}

for await (const line of createInterface(process.stdin)) {
  const { command, name, period = null, run, overdue_after: overdue, hold, wait, warns, ...given } = JSON.parse(line);
  if (command === 'call') {
    const { signal } = (controller = new AbortController());
    const options = {
      runId: run ?? undefined,
      overdueAfterMs: millis(overdue),
      holdMs: millis(hold),
      waitMs: millis(wait),
      onError: warns ? undefined : (/** @type {Error} */ error) => Promise.reject(error),
      signal,
      ...given,
    };
    client.oncePer(name, period, options, work).then(
      (result) => emit('returned', { result }),
      (error) =>
        emit(error.reason === 'aborted' ? 'cancelled' : 'error', {
          type: error.name,
          reason: error.reason,
          message: error.message,
        }),
    );
  } else if (command === 'fake') {
    const method = String(given.method).replace(/_(.)/, (_, letter) => letter.toUpperCase());
    emit('fake', { result: Reflect.get(client, method).apply(client, given.arguments) });
  } else if (command === 'exit') {
    process.exit();
  } else if (command === 'abort') {
    controller.abort();
  } else {
    if (command === 'cancel') controller.abort();
    finish(command);
  }
}
