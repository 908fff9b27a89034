// Takes locks in and around jobs, and pauses while it holds them. The arguments are the beginning of their names,
// and a JSON list of periods with their leases.
import { once } from 'node:events';
import { Client } from '../../node/src/index.js';

const client = new Client();
const name = (/** @type {string} */ part) => `${process.argv[2]}/${part}`;
/** @type {<T>(part: string, work: () => Promise<T>, through?: Client) => Promise<T | undefined>} */
const job = (part, work, through = client) => through.oncePer(name(part), null, { runId: 'a' }, work);

/** @param {Record<string, number>} ttls */
async function show(ttls) {
  console.log(JSON.stringify({ event: 'holding', ttls }));
  await once(process.stdin, 'data');
}

const events = new EventTarget();
void once(events, 'working')
  .then(() => client.acquire(name('bystander')))
  .then(() => events.dispatchEvent(new Event('taken')));
await job('job', async () => {
  events.dispatchEvent(new Event('working'));
  await Promise.all([once(events, 'taken'), client.acquire(name('inner')), new Client().acquire(name('foreign'))]);
  await show({ job: 120, inner: 120, bystander: 30, foreign: 30 });
});

async function outlive() {
  await client.withLock(name('started'), async () => {
    events.dispatchEvent(new Event('holding'));
    await once(events, 'ended');
    await client.withLock(name('nested'), () => show({ started: 120, nested: 120 }));
  });
  await client.withLock(name('later'), () => show({ later: 30 }));
}
const started = await job('tasks', async () => {
  const task = outlive();
  await once(events, 'holding');
  return { task };
});
events.dispatchEvent(new Event('ended'));
await started?.task;

await client.withLock(name('outer'), () =>
  job('enclosed', () => client.withLock(name('within'), () => show({ enclosed: 30, within: 30 }))),
);
for (const [index, [period, ttl]] of JSON.parse(process.argv[3]).entries())
  await client.oncePer(name(`period${index}`), period, { runId: 'a' }, () => show({ [`period${index}`]: ttl }));
await job('stated', () => show({ stated: 600 }), new Client(undefined, { ttlMs: 600_000 }));
process.stdin.destroy();
