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
    const table = new MemoryTransport(name, ({ secret, number }) =>
      leaseOf(service, secret)?.waiting.get(number)?.wake(),
    );
    table.outage = new Outage(maxOutageWaiters);
    /** @type {Service} */
    const service = new Service(table, { timeoutMs: 10_000, searchMs: 0, name, crashDetection: false });
    service.timeInPeriod = (job) => table.jobs.timeInPeriod(job);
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
    for (const { secret, number } of this.#table.revoke(name))
      leaseOf(this.#service, secret)?.lose(number, 'revoked', 'the test has revoked it');
  }

  nextPeriod() {
    this.#table.jobs.period++;
  }

  reset() {
    this.#table.reset();
  }

  /** @param {string} name */
  outcomes(name) {
    return this.#table.outcomes(name);
  }
}

/**
 * @param {Service} service
 * @param {string} secret
 */
function leaseOf(service, secret) {
  return service.leases.find((lease) => lease.secret === secret);
}

exports.FakeClient = FakeClient;
