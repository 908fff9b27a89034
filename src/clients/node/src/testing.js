'use strict';

const { Client, SERVICE, describeProcess, rejectUnknown } = require('./client.js');
const { MemoryTransport } = require('./memory.js');
const { Outage } = require('./outage.js');
const { Service } = require('./service.js');

/** @import * as api from './testing-api.js' */

/**
 * A client that needs no server. Its documentation is in testing-api.d.ts.
 *
 * @implements {api.FakeClient}
 */
class FakeClient extends Client {
  #table;
  #service;

  /** @param {{ name?: string, maxOutageWaiters?: number }} [options] */
  constructor({ name = describeProcess(), maxOutageWaiters, ...unknown } = {}) {
    rejectUnknown(unknown);
    const table = new MemoryTransport(name, (number) => service.lease?.waiting.get(number)?.wake());
    table.outage = new Outage(maxOutageWaiters);
    /** @type {Service} */
    const service = new Service(table, { ttlMs: 30_000, timeoutMs: 10_000, searchMs: 0, name, crashDetection: false });
    service.attemptStartMs = 200;
    service.setsExitStatus = false;
    super(undefined, { [SERVICE]: service });
    this.#table = table;
    this.#service = service;
  }

  /**
   * @param {string} name
   * @param {{ client?: string, reason?: string }} [holder]
   */
  makeBusy(name, { client = 'another client', reason, ...unknown } = {}) {
    rejectUnknown(unknown);
    this.#table.occupy(name, client, reason);
  }

  /** @param {string} name */
  makeFree(name) {
    this.#table.vacate(name);
  }

  /** @param {string} name */
  revoke(name) {
    for (const number of this.#table.revoke(name))
      this.#service.lease?.lose(number, 'revoked', 'the test has revoked it');
  }

  nextPeriod() {
    this.#table.jobs.period++;
  }

  /** @param {string} name */
  outcomes(name) {
    return this.#table.outcomes(name);
  }
}

exports.FakeClient = FakeClient;
