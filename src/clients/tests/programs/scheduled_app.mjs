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
  try {
    await locks.oncePer('/shared', 'minute', async () => {
      note(minute, 'start');
      while (existsSync(`hold-${minute}`)) await sleep(100);
      note(minute, 'done');
    });
  } catch (error) {
    if (!(error instanceof JobFailedError)) throw error;
    note(minute, 'told');
  }
}

if (cluster.isPrimary) {
  for (let worker = 0; worker < 4; worker++) cluster.fork();
  cluster.on('exit', () => cluster.fork());
} else {
  createRequire(import.meta.url)('node-cron').schedule('*/20 * * * * *', tick);
  note(0, 'ready');
}
