'use strict';

// Finds the callback of withLock that awaits a new request, so that the server can detect deadlocks. This reads the
// asynchronous stack. AsyncLocalStorage would also include work that a callback starts without awaiting it.
const { randomUUID } = require('./builtins.js').crypto;
const { setImmediate: nextTurn } = require('./builtins.js').timersPromises;

const PREFIX = 'flomd block ';
const MAX_FRAMES = 200;
const MAX_OWNER_LENGTH = 200;
const PROCESS = randomUUID().slice(-12);
let owners = 0;
let running = 0;

/**
 * Runs the callback below a stack frame that names its owner.
 *
 * @template T
 * @param {string} owner
 * @param {() => T | PromiseLike<T>} callback
 */
function runBlock(owner, callback) {
  const block = async () => {
    running++;
    try {
      return await callback();
    } finally {
      running--;
    }
  };
  return Object.defineProperty(block, 'name', { value: PREFIX + owner })();
}

/** @type {Promise<void> | undefined} */
let turn;

/** Returns a name for a new request, from which the server learns which callbacks wait for it. */
async function newOwner() {
  const own = PROCESS + (++owners).toString(36);
  if (running === 0 && !turn) return own;
  // The callers begin to await only after this function has returned. Calls share the pause to keep their order.
  await (turn ??= nextTurn().then(() => (turn = undefined)));
  const outer = awaitingFunctions()
    .find((name) => name?.startsWith(PREFIX))
    ?.slice(PREFIX.length);
  return outer && outer.length + own.length < MAX_OWNER_LENGTH ? `${outer}:${own}` : own;
}

function awaitingFunctions() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  /** @type {(string | null)[]} */
  let names = [];
  /** @type {typeof prepareStackTrace} */
  const collect = (_error, frames) => (names = frames.map((frame) => frame.getFunctionName()));
  // Reflect.set does not throw if the intrinsics are frozen.
  Reflect.set(Error, 'prepareStackTrace', collect);
  Reflect.set(Error, 'stackTraceLimit', MAX_FRAMES);
  void new Error().stack;
  Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return names;
}

exports.newOwner = newOwner;
exports.runBlock = runBlock;
