// Programs for the scenarios that apply only to Node. Arguments: the name of a job, and that of a lock.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import * as flomd from '../../node/src/index.js';

// The type checker verifies here that the implementation has everything that api.d.ts declares.
/** @type {typeof import('../../node/src/api.js')} */
const { Client, LockLostError } = flomd;

const [job, name] = process.argv.slice(2);
const client = new Client(undefined, { ttlMs: 8000 });

/** @param {string} event */
const emit = (event) => console.log(JSON.stringify({ event }));

/** @type {Record<string, () => Promise<unknown>>} */
const jobs = {
  waitForLoss: () =>
    client.withLock(name, async ({ signal }) => {
      emit('begun');
      await sleep(120_000, undefined, { signal });
      emit('finished');
    }),

  blockEventLoop: () =>
    client.withLock(name, ({ signal }) => {
      emit('begun');
      readFileSync(0);
      assert.throws(() => signal.throwIfAborted(), LockLostError);
      emit('noticed');
    }),

  blockEventLoopWithoutLooking: () =>
    client.withLock(name, () => {
      emit('begun');
      readFileSync(0);
    }),

  async handleInterrupt() {
    process.once('SIGINT', () => emit('handled'));
    await client.withLock(name, () => emit('begun'));
  },

  async shareOneClient() {
    let inside = 0;
    const numbers = [...Array(12).keys()];
    const results = numbers.map((number) =>
      client.withLock(name, async () => {
        assert.equal(++inside, 1);
        await sleep(2);
        inside--;
        return number;
      }),
    );
    assert.deepEqual(await Promise.all(results), numbers);
    const { release } = await client.acquire(name, { waitMs: 0 });
    await release();
    await release();
    assert.equal(process.listenerCount('SIGINT'), 0);
  },

  async makeMistakes() {
    // @ts-expect-error: the option is waitMs
    await assert.rejects(client.acquire(name, { wait: 5 }), /unknown option "wait"/);
    // @ts-expect-error: the callback is missing
    await assert.rejects(client.withLock(name, {}), TypeError);
    // @ts-expect-error: a number is not a name
    await assert.rejects(client.acquire(5), TypeError);
    await assert.rejects(client.acquire(name, { waitMs: -1 }), RangeError);
    await assert.rejects(client.acquire({ pool: ['a.b', 'c'] }), TypeError);
    await assert.rejects(client.acquire({ semaphore: name, permits: 2 }, { shared: true }), TypeError);
    await assert.rejects(client.acquire(name, { signal: AbortSignal.abort(new Error('too late')) }), /too late/);
    assert.throws(() => new Client('locks.example.com:8080'), TypeError);
    assert.throws(() => new Client([]), TypeError);
    assert.throws(() => new Client(undefined, { ttlMs: 0 }), RangeError);
    assert.throws(() => new Client(undefined, { stopTimeMs: -1 }), RangeError);
    assert.throws(() => new Client(undefined, { stopTimeMs: 3_600_001 }), RangeError);
    assert.throws(
      () => new Client('http://me:hunter2@example.com'),
      (error) => !String(error).includes('hunter2'),
    );
    await new Client(undefined, { token: async () => `${process.env.FLOM_TOKEN}\n` }).withLock(name, () => {});
  },
};

await jobs[job]();
