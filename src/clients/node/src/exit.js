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

function unreported() {
  const leases = new Set(watched.map(({ lease }) => lease));
  return [...leases].flatMap(({ reports }) => [...reports.values()]).map(({ label }) => label);
}

function isDone() {
  return unreported().length + undelivered().length === 0;
}

function linger() {
  if (isDone()) return;
  const end = new Deadline(EXIT_MS);
  const timer = setInterval(() => {
    if (isDone() || end.passed) clearInterval(timer);
  }, CHECK_MS);
}

function report() {
  for (const label of unreported())
    warn(`no server has confirmed the outcome of the job ${label}, so its run may count as lost`);
  const labels = undelivered().join(', ');
  if (labels)
    warn(`no server has confirmed the release of ${labels}; other clients may have to wait until the session expires`);
}

/** @param {string} message */
function warn(message) {
  // emitWarning() needs another turn of the event loop, which no longer runs.
  process.emit('warning', Object.assign(new Error(message), { name: 'FlomdWarning' }));
}

exports.awaitAtExit = awaitAtExit;
