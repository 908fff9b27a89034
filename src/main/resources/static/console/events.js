/**
 * The event stream. It is read with fetch so that the token can be sent in a header. It reconnects automatically and
 * resumes after the last event received.
 */
import { heard, isLive, setLive } from './contact.js';
import { Problem, request } from './server.js';

const RETRY_MILLIS = [250, 1000, 2000, 5000];
/** The retry delay after the server has refused the stream, for example because too many are open. */
const REFUSED_MILLIS = 15_000;
/** The server sends statistics every second, so a stream that is silent for this long is considered broken. */
const SILENCE_MILLIS = 10_000;

/** @type {Set<(event: StreamEvent) => void>} */
const listeners = new Set();
/** @type {AbortController | null} */
let connection = null;
/** The ID of the last event received. A new connection resumes after it. */
let last = '';

/**
 * Calls the listener for each event, and with `{kind: 'live'}` when the stream opens or closes. Returns a function that
 * removes the listener.
 *
 * @param {(event: StreamEvent) => void} listener
 */
export function onEvent(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/**
 * Starts the stream, or restarts it with the current token. A hidden page has no stream, because browsers allow only
 * six connections per host across all tabs.
 */
export function connect() {
  connection?.abort();
  change(false);
  if (document.hidden) return;
  connection = new AbortController();
  run(connection.signal);
}

document.addEventListener('visibilitychange', connect);

/** @param {AbortSignal} signal */
async function run(signal) {
  for (let failures = 0; !signal.aborted; failures++) {
    let delayMillis = RETRY_MILLIS[Math.min(failures, RETRY_MILLIS.length - 1)];
    try {
      await read(signal, (event) => {
        failures = 0;
        if (event.id) last = event.id;
        tell(event);
      });
    } catch (error) {
      // Do not retry a rejected token, because the server would count that as guessing. Entering another token restarts
      // the stream. All other failures are retried.
      if (error instanceof Problem && error.isAccess) return;
      if (error instanceof Problem) delayMillis = REFUSED_MILLIS;
    }
    if (signal.aborted) return;
    change(false);
    await new Promise((resolve) => setTimeout(resolve, delayMillis));
  }
}

/**
 * @param {AbortSignal} signal
 * @param {(event: StreamEvent) => void} onOne
 */
async function read(signal, onOne) {
  const silence = new AbortController();
  const stop = () => silence.abort();
  let timer = setTimeout(stop, SILENCE_MILLIS);
  signal.addEventListener('abort', stop);
  try {
    const response = await request('events', {}, {
      headers: { Accept: 'text/event-stream', ...(last && { 'Last-Event-ID': last }) }, signal: silence.signal,
    });
    if (!response.body) return;
    change(true);
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      heard();
      clearTimeout(timer);
      timer = setTimeout(stop, SILENCE_MILLIS);
      const blocks = (rest + part.value).split(/\r?\n\r?\n/);
      rest = blocks.pop() ?? '';
      blocks.map(parse).filter((event) => event !== null).forEach(onOne);
    }
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', stop);
  }
}

/**
 * Parses one block of the stream into an event. Returns null if the block is a comment.
 *
 * @param {string} block
 * @returns {StreamEvent | null}
 */
function parse(block) {
  /** @type {Record<string, string>} */
  const fields = {};
  const data = [];
  for (const line of block.split(/\r?\n/)) {
    const [, field, value] = /^([a-z]+): ?(.*)$/.exec(line) ?? [];
    if (field === 'data') data.push(value);
    else if (field) fields[field] = value;
  }
  return data.length ? { ...JSON.parse(data.join('\n')), id: fields.id, kind: fields.event } : null;
}

/** @param {boolean} live */
function change(live) {
  if (live === isLive) return;
  setLive(live);
  tell({ kind: 'live' });
}

/** @param {StreamEvent} event */
function tell(event) {
  listeners.forEach((listener) => listener(event));
}
