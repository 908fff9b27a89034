'use strict';

const { errorOf } = require('./errors.js');

/** @typedef {{ run: string, call: number, isHeld: () => boolean, reported?: 'succeeded' | 'failed' }} Attempt */
/** @typedef {{ resource: string, period?: string, runId?: string, call: number, retries: number, status?: number }} Message */

/** The records of a FakeClient's scheduled jobs. It has no calendar: a period lasts until the test ends it. */
class MemoryJobs {
  period = 1;
  /** @type {Map<string, Attempt[]>} */
  #attempts = new Map();

  /** @param {string} name */
  outcomes(name) {
    return (this.#attempts.get(name) ?? []).map(outcomeOf);
  }

  /**
   * @param {string} step
   * @param {string} name
   * @param {Message} message
   * @param {() => boolean} isHeld
   */
  answer(step, name, { period, runId, call, retries, status }, isHeld) {
    const attempts = this.#attempts.get(name) ?? [];
    const run = runId ?? `${period} ${this.period}`;
    let state = 'recorded';
    if (step === 'end' || step === 'cancel') {
      const own = attempts.findIndex((attempt) => attempt.call === call);
      if (own < 0) throw errorOf({ type: 'job-refused', detail: 'there is no record of the start of this run' });
      if (step === 'cancel') attempts.splice(own, 1);
      else attempts[own].reported = status ? 'failed' : 'succeeded';
    } else {
      state = decide(attempts, run, retries);
    }
    if (step === 'begin' && state === 'due' && isHeld()) {
      this.#attempts.set(name, [...attempts, { run, call, isHeld }]);
      state = 'started';
    }
    return { state, run, detail: `the run for ${run} has the state ${state}` };
  }
}

/** @param {Attempt} attempt */
function outcomeOf({ reported, isHeld }) {
  return reported ?? (isHeld() ? 'running' : 'lost');
}

/**
 * @param {Attempt[]} attempts
 * @param {string} run
 * @param {number} retries
 */
function decide(attempts, run, retries) {
  const outcomes = attempts.filter((attempt) => attempt.run === run).map(outcomeOf);
  const last = outcomes.at(-1);
  if (last === 'succeeded' || last === 'running') return last;
  if (outcomes.length > retries) return 'failed';
  return attempts.map(outcomeOf).includes('running') ? 'overrun' : 'due';
}

exports.MemoryJobs = MemoryJobs;
