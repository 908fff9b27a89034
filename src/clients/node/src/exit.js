'use strict';

const { clearInterval, setInterval } = require('./builtins.js').timers;
const { Deadline } = require('./time.js');

/** @import { Lease } from './lease.js' */

const EXIT_MS = 5000;
const CHECK_MS = 50;
// Releases are delivered together, so the most recent ones stand for all.
const MAX_WATCHED = 10;

/** @type {{ lease: Lease, number: number, label: string }[]} */
let watched = [];

/**
 * Gives a release that is delivered in the background a few more seconds when the process ends, and then reports it.
 *
 * @param {Lease} lease
 * @param {number} number
 * @param {string} label
 */
function awaitAtExit(lease, number, label) {
  if (watched.length === 0) process.once('beforeExit', linger).once('exit', report);
  watched = [...watched, { lease, number, label }].slice(-MAX_WATCHED);
}

function undelivered() {
  return watched.filter(({ lease, number }) => lease.orphans.has(number) && !lease.isOver).map(({ label }) => label);
}

function linger() {
  if (undelivered().length === 0) return;
  const end = new Deadline(EXIT_MS);
  const timer = setInterval(() => {
    if (undelivered().length === 0 || end.passed) clearInterval(timer);
  }, CHECK_MS);
}

function report() {
  const labels = undelivered().join(', ');
  if (!labels) return;
  const message = `no server has confirmed the release of ${labels}; other clients may have to wait until the session expires`;
  // emitWarning() needs another turn of the event loop, which no longer runs.
  process.emit('warning', Object.assign(new Error(message), { name: 'FlomdWarning' }));
}

exports.awaitAtExit = awaitAtExit;
