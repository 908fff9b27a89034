// A job of FaultMatrixIT. It returns normally after a loss, so the library must cause the failing exit status.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '../../node/src/index.js';

const [name, file] = process.argv.slice(2);

const { TOKEN_FILE, FLOM_CLIENT_CRASHDETECTION, STOP_MILLIS } = process.env;
const options = TOKEN_FILE ? { token: () => readFileSync(TOKEN_FILE, 'utf8') } : {};
const detection = FLOM_CLIENT_CRASHDETECTION === 'true' ? { crashDetection: true } : {};
const client = new Client(undefined, { ...options, ...detection });

await client.withLock(name, { waitMs: 600_000 }, async ({ token, signal }) => {
  for (let step = 0; step < 9000 && !signal.aborted; step++) {
    appendFileSync(file, `${Date.now()} ${token}\n`);
    if (existsSync(`${file}.finish`)) {
      appendFileSync(file, 'done\n');
      return;
    }
    if (existsSync(`${file}.exit`)) process.exit(0);
    await sleep(100);
  }
  // The job needs this long to stop.
  for (const end = Date.now() + Number(STOP_MILLIS ?? 0); Date.now() < end; await sleep(100)) {
    appendFileSync(file, `${Date.now()} ${token}\n`);
  }
});
