// Programs for scenarios_of_leases.py. Arguments: the name of a function, and that of a lock.
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, DeadlockError, LockBusyError } from '../../node/src/index.js';

const [job, name] = process.argv.slice(2);
const client = new Client(undefined, { name: 'the program' });
const emit = (/** @type {string} */ event, members = {}) => console.log(JSON.stringify({ event, ...members }));
const range = (/** @type {number} */ count) => [...Array(count).keys()];
const countThreads = () => readdirSync('/proc/self/task').length;
const countSockets = () =>
  readdirSync('/proc/self/fd').filter((fd) => statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false })?.isSocket())
    .length;

/** @type {Record<string, () => Promise<unknown>>} */
const jobs = {
  steps: () =>
    client.withLock(name, async ({ signal }) => {
      for (let step = 0; step < 7; step++) {
        signal.throwIfAborted();
        execSync('sleep 6');
        await sleep(0);
      }
    }),

  async crowd() {
    const ofRuntime = countThreads();
    /** @type {number[]} */
    const order = [];
    const held = await Promise.all(range(1000).map((number) => client.acquire(`${name}-${number}`)));
    const gate = await client.acquire(name);
    const waiters = Promise.all(range(10_000).map((number) => client.withLock(name, () => order.push(number))));
    // Calls for one name keep their order, so all waiters are queued when this one is refused.
    await assert.rejects(client.acquire(name, { waitMs: 0 }), LockBusyError);
    emit('counted', { threads: 1 + countThreads() - ofRuntime, sockets: countSockets() });
    await gate.release();
    await waiters;
    await Promise.all(held.map((lock) => lock.release()));
    assert.deepEqual(order, range(10_000));
  },

  async churn() {
    const lost = once((await client.acquire(name)).signal, 'abort');
    emit('begun');
    await once(process.stdin, 'data');
    for (let count = 0; count < 70; count++) await client.withLock(`${name}-other`, () => {});
    await lost;
    emit('lost');
  },

  async burst() {
    const brief = new Client(undefined, { ttlMs: 15_000 });
    await Promise.all(range(32).map((number) => brief.withLock(`${name}-${number}`, () => {})));
    await brief.withLock(name, () => {
      emit('begun');
      return once(process.stdin, 'data');
    });
    emit('left');
  },

  hold_and_wait: () => client.withLock(`${name}-held`, () => client.acquire(name)),

  async deadlocks() {
    await assert.rejects(
      client.withLock(name, async () => client.withLock(name, { deadlockAfterMs: 0 }, () => {})),
      DeadlockError,
    );
    await assert.rejects(
      client.withLock(name, () => client.acquire(name, { waitMs: 2000 })),
      /deadlockAfterMs/,
    );
    for (const options of [{}, { deadlockAfterMs: Infinity }]) {
      const { next } = await client.withLock(name, async () => {
        const followUp = client.withLock(name, options, () => 'done');
        await Promise.race([followUp, sleep(2000)]);
        return { next: followUp };
      });
      assert.equal(await next, 'done');
    }
    let entered = 0;
    const results = await Promise.allSettled(
      ['ab', 'ba'].map(([first, second]) =>
        client.withLock(name + first, async () => {
          entered++;
          while (entered < 2) await sleep(10);
          await client.withLock(name + second, () => {});
        }),
      ),
    );
    assert.deepEqual(
      results.flatMap((result) => (result.status === 'rejected' ? [result.reason.name] : [])),
      ['DeadlockError'],
    );
    const { background } = await client.withLock(name, () =>
      sleep(2000, { background: client.withLock(name, () => {}) }),
    );
    await background;
  },

  async idioms() {
    await (await client.acquire(name))[Symbol.asyncDispose]();
    assert.equal(await client.holder(name), undefined);
    await assert.rejects(
      client.withLock(name, function* () {}),
      /would run without the lock/,
    );
    await assert.rejects(client.acquire({ pool: ['gpu-0', 'gpu-1'] }), /gpu0/);
    // @ts-expect-error: the options are an object
    await assert.rejects(client.acquire(name, 5000), TypeError);
    const cause = new Error('half written');
    const fail = () => sleep(6000).then(() => Promise.reject(cause));
    await assert.rejects(client.withLock(name, { holdMs: 6000 }, fail), { name: 'LockLostError', cause });
  },

  async extend() {
    await client.withLock(name, { holdMs: 8000, reason: 'backup' }, async ({ extend }) => {
      await extend(600_000);
      await sleep(10_000);
      assert.deepEqual(await client.holder(name), { resource: name, client: 'the program', reason: 'backup' });
    });
    await assert.rejects(
      client.withLock(name, ({ extend }) => extend(1000)),
      /no hold time/,
    );
  },
};

await jobs[job]();
