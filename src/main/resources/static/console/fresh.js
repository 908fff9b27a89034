/** Keeps the data of a page up to date without overloading the server. */
import { onEvent } from './events.js';

/** The minimum interval between two reloads of a page's data. */
const SHORTEST_MILLIS = 500;
/** If no event arrives, the data is reloaded after this time. */
const LONGEST_MILLIS = 5000;
/** Reloads are spaced by at least this multiple of the last response time, so that a slow server gets fewer requests. */
const SHARE = 4;

/**
 * Calls `load` immediately, soon after each event for which `concerns` returns true, and every few seconds. Calls never
 * overlap.
 *
 * @param {() => Promise<void>} load
 * @param {(event: StreamEvent) => boolean} [concerns]
 */
export function keepFresh(load, concerns = () => true) {
  let timer = 0;
  let dueMillis = 0;
  let earliestMillis = 0;
  let loading = false;
  let missed = false;
  let stopped = false;

  /** @param {number} delayMillis */
  const plan = (delayMillis) => {
    const due = performance.now() + delayMillis;
    if (stopped || (timer && dueMillis <= due)) return;
    clearTimeout(timer);
    dueMillis = due;
    timer = setTimeout(run, delayMillis);
  };
  const soon = () => {
    if (loading) missed = true;
    else if (!document.hidden) plan(Math.max(0, earliestMillis - performance.now()));
  };
  const run = async () => {
    clearTimeout(timer);
    timer = 0;
    loading = true;
    missed = false;
    const startedMillis = performance.now();
    try {
      await load();
    } finally {
      loading = false;
    }
    const tookMillis = performance.now() - startedMillis;
    earliestMillis = startedMillis + Math.max(SHORTEST_MILLIS, tookMillis * SHARE);
    plan(LONGEST_MILLIS);
    if (missed) soon();
  };
  const forget = onEvent((event) => {
    if (event.kind !== 'stats' && concerns(event)) soon();
  });
  document.addEventListener('visibilitychange', soon);
  run();
  return {
    now: soon,
    stop() {
      stopped = true;
      clearTimeout(timer);
      forget();
      document.removeEventListener('visibilitychange', soon);
    },
  };
}
