'use strict';

const { AsyncLocalStorage } = require('./builtins.js').asyncHooks;

/** The jobs that one client is running, as seen from the asynchronous context of their work. */
class RunningJobs {
  /** @type {import('node:async_hooks').AsyncLocalStorage<{ ttlMs: number }[]>} */
  #context = new AsyncLocalStorage();
  /** @type {Set<{ ttlMs: number }>} */
  #running = new Set();

  /** The TTL of the job that has started the calling code. Such code can outlive the job, and is then on its own. */
  get ttlMs() {
    return this.#enclosing()[0]?.ttlMs;
  }

  /**
   * @template T
   * @param {number} ttlMs
   * @param {() => Promise<T>} work
   */
  async run(ttlMs, work) {
    const job = { ttlMs };
    this.#running.add(job);
    try {
      return await this.#context.run([job, ...this.#enclosing()], work);
    } finally {
      this.#running.delete(job);
      // While the storage is enabled, it slows down every promise of the process.
      if (this.#running.size === 0) this.#context.disable();
    }
  }

  #enclosing() {
    return this.#context.getStore()?.filter((job) => this.#running.has(job)) ?? [];
  }
}

exports.RunningJobs = RunningJobs;
