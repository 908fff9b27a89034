// A server with the pages that ApplicationOutageIT requests. Arguments: the library's folder, and the port.
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';

const { Client } = createRequire(import.meta.url)(process.argv[2]);
const locks = new Client(undefined, { maxOutageWaiters: 3 });
const defaultLocks = new Client();
/** @type {((value?: unknown) => void)[]} */
const queue = [];
let freeConnections = 10;
let consumed = 0;
let messages = 0;
let failed = 0;

async function subscribe() {
  for (;;) {
    await defaultLocks
      .withLock(`/node/queue/${messages++}`, { waitMs: 10_000 }, () => sleep(250))
      .catch(() => failed++);
  }
}

/**
 * Stands in for a database pool, from which each request takes one connection.
 *
 * @param {() => string | Promise<string>} work
 */
async function withConnection(work) {
  if (--freeConnections < 0) await new Promise((resolve) => queue.push(resolve));
  try {
    return await work();
  } finally {
    freeConnections++;
    queue.shift()?.();
  }
}

function answer(path = '') {
  const [, page, number] = path.split('/');
  if (page === 'order') return locks.withLock(`/node/items/${number}`, { waitMs: 10_000 }, () => 'ok');
  if (page === 'consume') locks.withLock(`/node/messages/${number}`, { waitMs: 300_000 }, () => consumed++);
  if (page === 'subscribe') subscribe();
  if (page === 'failed') return String(failed);
  return page === 'consumed' ? String(consumed) : 'ok';
}

// Closing an idle connection would race with the test's next request on it.
createServer({ keepAliveTimeout: 0 }, async (request, response) => {
  response.end(await withConnection(() => answer(request.url)).catch(String));
}).listen(Number(process.argv[3]), '127.0.0.1');
