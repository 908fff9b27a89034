'use strict';

const { usualSpelling } = require('./cron.js');
const { errorOf } = require('./errors.js');
const { parsePeriod } = require('./period.js');

/** @typedef {{ run: string, call: number, isHeld: () => boolean, reported?: 'succeeded' | 'failed' }} Attempt */
/**
 * @typedef {{ resource: string, period: string | null, runId?: string, call: number, retries: number,
 *   overdueAfter?: string, status?: number }} Message
 */

const MAX_OVERDUE_MS = 1000 * 86_400_000;
const PERIODS =
  'a cron expression with five fields, or minute, hour, day, week, month, or a time that divides an hour or a day, such as 15m or 6h;' +
  ' a beginning may follow, as in hour@:30, day@23:00, week@sun,23:00 or month@15 (up to 28)';

/** The records of a FakeClient's scheduled jobs. It has no calendar: a period lasts until the test ends it. */
class MemoryJobs {
  period = 1;
  /** @type {Map<string, Attempt[]>} */
  #attempts = new Map();
  /** @type {Map<number, number>} */
  #periodOfCall = new Map();
  #test = currentTest();
  // A client that was created in a test may belong to it alone, and Jest can run such tests concurrently.
  #isShared = this.#test === undefined;

  /** Forgets all attempts that have ended. */
  reset() {
    for (const [name, attempts] of this.#attempts)
      this.#attempts.set(
        name,
        attempts.filter((attempt) => outcomeOf(attempt) === 'running'),
      );
  }

  /** @param {Pick<Message, 'period' | 'call'>} job */
  timeInPeriod({ period, call }) {
    this.#periodOfCall.set(call, this.period);
    return () => (period === null || this.#periodOfCall.get(call) === this.period ? Infinity : 0);
  }

  /** @param {string} name */
  outcomes(name) {
    return this.#attemptsOf(name).map(outcomeOf);
  }

  /**
   * @param {string} step
   * @param {string} name
   * @param {Message} message
   * @param {() => boolean} isHeld
   */
  answer(step, name, message, isHeld) {
    const { call, retries, status } = message;
    const run = this.#runOf(message);
    const attempts = this.#attemptsOf(name);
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

  /** @param {string} name */
  #attemptsOf(name) {
    if (this.#isShared && this.#test !== currentTest()) this.reset();
    this.#test = currentTest();
    return this.#attempts.get(name) ?? [];
  }

  /** @param {Message} message */
  #runOf({ period, runId, overdueAfter, call }) {
    const parsed = parsePeriod(period ?? '');
    const schedule = parsed ? `${parsed.minutes} min` : usualSpelling(period ?? '');
    if (period !== null && !schedule) throw invalid('period', period, PERIODS);
    if (runId !== undefined && !/^[A-Za-z0-9._:/+=@-]{1,100}$/.test(runId))
      throw invalid('runId', runId, '1 to 100 ASCII letters, digits and the characters ._:/+=@-');
    if (overdueAfter && parseFloat(overdueAfter) > MAX_OVERDUE_MS)
      throw invalid('overdueAfter', overdueAfter, '1ms to 1000d');
    return runId ?? `period ${this.#periodOfCall.get(call)} of ${schedule}`;
  }
}

/**
 * @param {string} parameter
 * @param {string | undefined} value
 * @param {string} allowed
 */
function invalid(parameter, value, allowed) {
  return errorOf({
    type: 'bad-parameter',
    parameter,
    detail: `${parameter} = ${value} is invalid; expected ${allowed}`,
  });
}

/** Returns the name of the test that Jest is running. */
function currentTest() {
  return Reflect.get(globalThis, 'expect')?.getState?.().currentTestName;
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
exports.invalid = invalid;
