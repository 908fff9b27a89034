// One client of scenarios_of_releases.py. A command is a line of words: the client, a verb, a lock and a time in ms.
import { createInterface } from 'node:readline';
import { Client, LockBusyError, LockLostError } from '../../node/src/index.js';
import { FakeClient } from '../../node/src/testing.js';
import { clocks } from '../../node/src/time.js';

const client = process.argv.includes('fake') ? new FakeClient() : new Client();
/** @type {Map<string, import('../../node/src/api.js').HeldLock>} */
const locks = new Map();

/**
 * @param {string} verb
 * @param {string} name
 * @param {number} ms
 */
async function perform(verb, name, ms) {
  const lock = locks.get(name);
  const acquire = async (waitMs = Infinity) =>
    locks.set(name, await client.acquire(name, { keepMs: ms || undefined, waitMs }));
  if (verb === 'state') return !lock ? 'none' : lock.signal.aborted ? 'lost' : 'held';
  if (verb === 'request') void acquire();
  else if (verb === 'try') await acquire(0);
  else if (verb === 'release' && lock) {
    locks.delete(name);
    await lock.release();
  } else if (verb === 'skip') {
    const before = clocks.wall;
    clocks.wall = () => before() + ms;
  } else throw new Error(verb);
  return 'done';
}

for await (const line of createInterface({ input: process.stdin })) {
  const [, verb, name, ms] = line.split(' ');
  const result = await perform(verb, name, Number(ms)).catch((error) => {
    if (error instanceof LockLostError) return 'lost';
    if (error instanceof LockBusyError) return 'busy';
    throw error;
  });
  console.log(JSON.stringify({ event: 'answer', result }));
}
