// What the real client and FakeClient have in common. Arguments: `real` or `fake`, and the name of a lock.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, DeadlockError, RefusedError } from '../../node/src/index.js';
import { FakeClient } from '../../node/src/testing.js';

const [kind, name] = process.argv.slice(2);
const fake = kind === 'fake' ? new FakeClient({ name: 'me' }) : undefined;
const client = fake ?? new Client(undefined, { name: 'me' });

/** Returns the function that frees the lock. */
async function makeBusy() {
  if (!fake) return (await new Client(undefined, { name: 'other' }).acquire(name, { reason: 'backup' })).release;
  fake.makeBusy(name, { client: 'other', reason: 'backup' });
  return async () => fake.makeFree(name);
}

async function checkBusyLocks() {
  const free = await makeBusy();
  const holder = { resource: `${name}/below`, client: 'other', reason: 'backup' };
  for (const [reason, waitMs] of Object.entries({ busy: 0, 'timed-out': 200 }))
    await assert.rejects(client.acquire([`${name}-2`, `${name}/below`], { waitMs }), {
      name: 'LockBusyError',
      reason,
      holder,
    });
  assert.equal(await client.holder(`${name}-2`), undefined);
  await free();
}

async function checkNamesAndModes() {
  const resource = `${name}%2Fa%25`;
  await client.withLock(`${name.slice(1)}/a%`, { shared: true }, async () => {
    await client.withLock(resource, { shared: true, waitMs: 0 }, () => {});
    assert.deepEqual(await client.holder(resource), { resource, client: 'me' });
    assert.equal(await client.holder(name), undefined);
  });
  await assert.rejects(client.acquire(''), RefusedError);
  await assert.rejects(
    client.withLock(name, () => client.acquire(name, { deadlockAfterMs: 200 })),
    DeadlockError,
  );
}

async function checkWaiters() {
  const free = await makeBusy();
  const cancelled = client.acquire(name, { signal: AbortSignal.timeout(300) });
  const waiters = [1, 2, 3].map(() => client.withLock(name, ({ token }) => token));
  await assert.rejects(Promise.race([cancelled, ...waiters]), { name: 'TimeoutError' });
  await free();
  const [first, second, third] = await Promise.all(waiters);
  assert.ok(first < second && second < third);
}

async function checkLosses() {
  const revoked = client.withLock(name, ({ signal }) => {
    if (fake) fake.revoke(name);
    else console.log(JSON.stringify({ event: 'revoke' }));
    return sleep(600_000, undefined, { signal });
  });
  await assert.rejects(revoked, { name: 'LockLostError', reason: 'revoked' });
  await client.withLock(`${name}-2`, { holdMs: 5000 }, async ({ extend }) => {
    await extend(600_000);
    const { signal } = await client.acquire(name, { holdMs: 5000 });
    await client.withLock(name, () => assert.throws(() => signal.throwIfAborted(), { reason: 'expired' }));
    assert.ok(await client.holder(`${name}-2`));
  });
}

for (const check of [checkBusyLocks, checkNamesAndModes, checkWaiters, checkLosses]) await check();
if (fake) {
  for (const resource of [{ semaphore: name, permits: 2 }, { pool: ['a', 'b'] }])
    await assert.rejects(fake.acquire(resource), /use a server/);
  for (const options of [{ keepMs: 1 }, { priority: 1 }])
    await assert.rejects(fake.acquire(name, options), /use a server/);
  assert.throws(() => fake.revoke(name), /does not hold/);
  assert.throws(() => fake.makeFree(name), /not made busy/);
}
