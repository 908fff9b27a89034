'use strict';

const { clearTimeout, setTimeout } = require('./builtins.js').timers;

// Node drops a signal whose listener is removed before it runs, so brief requests do not listen at all.
const LISTEN_AFTER_MS = 100;

/** @type {Map<AbortController, Promise<unknown>>} */
const waiting = new Map();
/** @type {Promise<void> | undefined} */
let exiting;

/**
 * Runs a request with a signal that aborts when the caller's does, or when Ctrl-C is about to end the process.
 *
 * @template T
 * @param {AbortSignal | undefined} signal
 * @param {(signal: AbortSignal) => Promise<T>} request
 */
async function cancellable(signal, request) {
  signal?.throwIfAborted();
  const controller = new AbortController();
  const forward = () => controller.abort(signal?.reason);
  signal?.addEventListener('abort', forward);
  const result = request(controller.signal);
  const timer = setTimeout(() => {
    if (!process.listeners('SIGINT').includes(onInterrupt)) process.prependOnceListener('SIGINT', onInterrupt);
  }, LISTEN_AFTER_MS);
  waiting.set(controller, result);
  try {
    return await result;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', forward);
    waiting.delete(controller);
    if (waiting.size === 0) process.off('SIGINT', onInterrupt);
    await exiting;
  }
}

/** Withdraws all requests and raises the signal again, unless the application handles it. */
function onInterrupt() {
  if (process.listenerCount('SIGINT') > 0) return;
  for (const controller of waiting.keys()) controller.abort();
  exiting = Promise.allSettled(waiting.values()).then(() => {
    process.kill(process.pid, 'SIGINT');
  });
}

exports.cancellable = cancellable;
