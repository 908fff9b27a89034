// An application with node-cron in each of four workers. See schedulers.py.
import cluster from 'node:cluster';
import { appendFileSync, existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, JobFailedError } from '../../node/src/index.js';

const locks = new Client();

/** @type {(minute: number, event: string) => void} */
const note = (minute, event) => appendFileSync('events', `${minute} node ${process.pid} ${event}\n`);

async function tick() {
  const minute = Math.floor(Math.round(Date.now() / 1000) / 60);
  if (existsSync(`absent-node-${minute}`)) return;
  note(minute, 'call');
  const onError = (/** @type {Error} */ error) =>
    error instanceof JobFailedError ? note(minute, 'told') : console.error(error);
  await locks.oncePer('/shared', 'minute', { onError }, async () => {
    note(minute, 'start');
    while (existsSync(`hold-${minute}`)) await sleep(100);
    note(minute, 'done');
  });
}

if (cluster.isPrimary) {
  for (let worker = 0; worker < 4; worker++) cluster.fork();
  cluster.on('exit', () => cluster.fork());
} else {
  createRequire(import.meta.url)('node-cron').schedule('*/20 * * * * *', tick);
  note(0, 'ready');
}
