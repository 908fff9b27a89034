/** The list of scheduled jobs, and the page with the recent runs of one job. */
import { html, nothing, repeat } from './lit.js';
import { openAccess } from './access.js';
import { confirm } from './confirm.js';
import { filters } from './filters.js';
import { age, counted, duration, moment, stamp } from './format.js';
import { link } from './links.js';
import { ask, segment } from './server.js';
import { mayChange } from './state.js';
import { visible } from './text.js';
import { view } from './view.js';

const LIMIT = 100;
/** The label and the colour of each state. */
const STATES = { ok: ['OK', 'good'], running: ['Running', 'busy'], failed: ['Failed', 'bad'], overdue: ['Overdue', 'warn'], new: ['No run yet', ''] };
const OUTCOMES = {
  succeeded: ['Succeeded', 'good'], running: ['Running', 'busy'], failed: ['Failed', 'bad'], lost: ['Lost its lock', 'bad'], 'not-started': ['Could not start', 'warn'],
};

/**
 * Creates the page that lists the jobs.
 *
 * @param {Record<string, string | undefined>} parameters
 */
export function jobs(parameters) {
  const shown = view(() => /** @type {Promise<JobPage>} */ (ask('jobs', { failing: parameters.failing, cursor: parameters.from, limit: LIMIT })));
  return {
    title: 'Jobs',
    refresh: shown.refresh,
    stop: shown.stop,
    render: () => html`<header class="page"><h1>Jobs</h1></header>
      ${filters('jobs', parameters, ['failing'], html`
        <label class="check"><input type="checkbox" name="failing" .checked=${parameters.failing === 'true'}> Failed or overdue only</label>`)}
      ${shown.render((page) => html`${inMemory(page)}${page.items.length ? list(page, parameters) : empty(parameters)}`)}`,
  };
}

/**
 * Creates the page of one job.
 *
 * @param {Record<string, string | undefined>} parameters
 */
export function job({ name = '' }) {
  const shown = view(() => load(name));
  return { title: name, refresh: shown.refresh, stop: shown.stop, render: () => shown.render(details) };
}

/** @param {string} name */
const load = (name) => /** @type {Promise<Job>} */ (ask(`jobs/${segment(name)}`));

/** @param {string[]} state a label and a colour */
const badge = ([label, colour]) => html`<span class="state verdict ${colour}">${label}</span>`;

/** @param {JobRun} run */
const outcome = (run) => `${OUTCOMES[run.outcome][0]}${run.status ? ` with status ${run.status}` : ''}`;

/** @param {string | undefined} iso */
const ago = (iso) => (iso ? html`<time datetime=${iso} title=${moment(iso)}>${age(iso)} ago</time>` : 'never');

/** @param {Job} one */
const schedule = ({ period }) => (period ? `once per ${period}` : 'once per run ID');

/** @param {{persistent: boolean}} answer */
const inMemory = ({ persistent }) => (persistent ? nothing
  : html`<p class="hint exact">This server keeps its records in memory. After a restart, a job can run again in the same period.</p>`);

/** @param {Record<string, string | undefined>} parameters */
const empty = ({ failing }) => (failing ? html`<div class="empty"><h2>No job has failed or is overdue</h2></div>`
  : html`<div class="empty"><h2>No jobs</h2><p>This command runs a job once a day, however many hosts call it:</p>
    <pre><code>flom -r /nightly --once-per=day -- nightly</code></pre></div>`);

/**
 * Draws one mark for each attempt, oldest first. Those without success are taller, so that colour is not the only cue.
 *
 * @param {JobRun[]} runs
 */
const strip = (runs) => html`<span class="strip" role="img"
  aria-label=${`${runs.filter((run) => run.outcome === 'succeeded').length} of ${counted(runs.length, 'attempt')} succeeded`}>${
  [...runs].reverse().map((run) => html`<i class=${OUTCOMES[run.outcome][1]} title=${`${run.id}: ${outcome(run)}`}></i>`)}</span>`;

/**
 * @param {JobPage} page
 * @param {Record<string, string | undefined>} parameters
 */
const list = ({ items, next }, parameters) => html`
  <table class="rows jobs list" aria-label="Jobs"><thead><tr>
    <th scope="col">Job</th><th scope="col" class="c-short">State</th><th scope="col" class="c-strip">Recent runs</th>
    <th scope="col">Latest run</th><th scope="col" class="c-short">Last success</th></tr></thead>
  <tbody>${repeat(items, (one) => one.name, (one) => html`<tr>
    <td><a class="name" href=${link('job', { name: one.name })}>${visible(one.name)}</a><div class="detail">${schedule(one)}</div></td>
    <td>${badge(STATES[one.state])}</td>
    <td>${strip(one.runs)}</td>
    <td>${one.runs.slice(0, 1).map((run) => html`${run.id}: ${outcome(run)}
      <div class="detail">${duration(run.durationMillis)}, ${visible(run.holder)}</div>`)}</td>
    <td data-label="last success">${ago(one.lastSuccess)}</td></tr>`)}</tbody></table>
  ${next ? html`<p class="next"><a href=${link('jobs', { ...parameters, from: next })}>Next ${LIMIT}</a></p>` : nothing}`;

/** @param {Job} one */
const details = (one) => html`
  <header class="page"><h1 class="long">${visible(one.name)}</h1>${badge(STATES[one.state])}
    <button @click=${() => (mayChange() ? forget(one.name) : openAccess())}>Forget…</button></header>
  ${inMemory(one)}
  <section aria-label="Summary"><dl class="facts wide">
    <dt>Runs</dt><dd>${schedule(one)}</dd>
    <dt>Last success</dt><dd>${ago(one.lastSuccess)}</dd>
    <dt>Overdue after</dt><dd>${one.overdueAt ? moment(one.overdueAt) : 'never'}</dd>
    ${one.runs[0]?.outcome === 'running' ? html`<dt>Lock</dt><dd><a href=${link('resource', { name: one.name })}>Holder and waiters</a></dd>` : nothing}
  </dl></section>
  <section aria-label="Recent runs"><header><h2>Recent runs</h2></header>
    <table class="rows jobs"><thead><tr>
      <th scope="col">Run</th><th scope="col">Outcome</th><th scope="col">Holder</th>
      <th scope="col" class="c-short">Start</th><th scope="col" class="c-short">Duration</th></tr></thead>
    <tbody>${one.runs.map((run) => html`<tr>
      <td>${run.id} ${run.attempt > 1 ? html`<span class="tag">attempt ${run.attempt}</span>` : nothing}</td>
      <td>${badge([outcome(run), OUTCOMES[run.outcome][1]])}</td>
      <td>${visible(run.holder)}</td>
      <td data-label="started"><time datetime=${run.start} title=${moment(run.start)}>${stamp(run.start)}</time></td>
      <td data-label="ran for">${duration(run.durationMillis)}</td></tr>`)}</tbody></table></section>`;

/** @param {string} name */
const forget = (name) => confirm({
  title: 'Forget the job',
  why: 'Written to the log',
  load: () => load(name),
  about: ({ runs }) => html`<p>This removes ${counted(runs.length, 'run')} of <b class="long">${visible(name)}</b> and ends its alerts.
    If a host still calls the job, it runs again, even in a period that is done.</p>`,
  act: (reason) => ask(`jobs/${segment(name)}`, { reason }, { method: 'DELETE' }),
  done: () => {
    location.hash = link('jobs');
    return `${visible(name)} is forgotten.`;
  },
});
