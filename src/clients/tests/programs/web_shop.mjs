// A server with the pages that ApplicationOutageIT requests. Arguments: the library's folder, and the port.
import { createServer } from 'node:http';
import { createRequire } from 'node:module';

const locks = new (createRequire(import.meta.url)(process.argv[2]).Client)(undefined, { maxOutageWaiters: 3 });
/** @type {((value?: unknown) => void)[]} */
const queue = [];
let freeConnections = 10;
let consumed = 0;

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
  return page === 'consumed' ? String(consumed) : 'ok';
}

createServer(async (request, response) => {
  response.end(await withConnection(() => answer(request.url)).catch(String));
}).listen(Number(process.argv[3]), '127.0.0.1');
