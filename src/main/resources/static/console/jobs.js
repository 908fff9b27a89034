/** The list of scheduled jobs, and the page with the recent runs of one job. */
import { html, nothing, repeat } from './lit.js';
import { openAccess } from './access.js';
import { confirm } from './confirm.js';
import { filters } from './filters.js';
import { age, count, counted, duration, moment, stamp } from './format.js';
import { link } from './links.js';
import { ask, segment } from './server.js';
import { mayChange } from './state.js';
import { visible } from './text.js';
import { view } from './view.js';

const LIMIT = 100;
/** The label and the colour of each state. */
const STATES = {
  ok: ['OK', 'good'], running: ['Running', 'busy'], failed: ['Failed', 'bad'], overdue: ['Overdue', 'warn'], 'nearly-full': ['Too many run IDs', 'warn'], paused: ['Paused', ''], new: ['No run yet', ''],
};
const OUTCOMES = {
  succeeded: ['Succeeded', 'good'], running: ['Running', 'busy'], failed: ['Failed', 'bad'], lost: ['Lost its lock', 'bad'], 'not-started': ['Could not start', 'warn'],
};

/**
 * Creates the page that lists the jobs.
 *
 * @param {Record<string, string | undefined>} parameters
 */
export function jobs(parameters) {
  const shown = view(() => /** @type {Promise<JobPage>} */ (ask('jobs', {
    failing: parameters.failing, contains: parameters.name, sort: 'failing', cursor: parameters.from, limit: LIMIT,
  })));
  return {
    title: 'Jobs',
    refresh: shown.refresh,
    stop: shown.stop,
    render: () => html`<header class="page"><h1>Jobs</h1></header>
      ${filters('jobs', parameters, ['name', 'failing'], html`
        <label>Name <input name="name" size="20" .value=${parameters.name ?? ''} autocomplete="off" spellcheck="false"></label>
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
const empty = ({ failing, name }) => (failing || name ? html`<div class="empty"><h2>${name ? 'No job matches the filters' : 'No job has failed or is overdue'}</h2></div>`
  : html`<div class="empty"><h2>No jobs</h2><p>This command runs a job once a day, however many hosts call it:</p>
    <pre><code>flom -r /nightly --once-per=day -- nightly</code></pre></div>`);

/** @param {JobGap} gap */
const periods = ({ first, last, mayBeLonger }) => `${first === last ? first : `${first} to ${last}`}${mayBeLonger ? ' or later' : ''}`;

/** @param {JobGap} gap */
const absence = ({ paused, periods: number, mayBeLonger }) => `${paused ? 'Paused' : 'No run'}${
  number > 1 ? ` in ${mayBeLonger ? 'at least ' : ''}${counted(number, 'period')}` : ''}${paused ? `: ${paused}` : ''}`;

/**
 * Returns the attempts and the periods without a run, newest first.
 *
 * @param {Job} one
 * @returns {(JobRun | JobGap)[]}
 */
const history = ({ runs, gaps }) => [
  ...runs.flatMap((run) => [...gaps.filter(({ after }) => run === runs.find(({ id }) => id === after)), run]),
  ...gaps.filter(({ after }) => !runs.some(({ id }) => id === after)),
];

/**
 * Draws one mark for each attempt and each gap, oldest first. Their shapes differ, so that colour is not the only cue.
 *
 * @param {Job} one
 */
const strip = (one) => html`<span class="strip" role="img"
  aria-label=${`${one.runs.filter((run) => run.outcome === 'succeeded').length} of ${counted(one.runs.length, 'attempt')} succeeded`}>${
  history(one).reverse().map((entry) => ('id' in entry
    ? html`<i class=${OUTCOMES[entry.outcome][1]} title=${`${entry.id}: ${outcome(entry)}`}></i>`
    : html`<i class="skipped" title=${`${periods(entry)}: ${absence(entry)}`}></i>`))}</span>`;

/**
 * Renders the overview's section on failed and overdue jobs, which is absent while there are none.
 *
 * @param {JobPage} page
 */
export const failingJobs = ({ items, total }) => (total ? html`<section aria-label="Failed and overdue jobs">
  <header><h2>Failed and overdue jobs</h2>${total > items.length ? html`<a href=${link('jobs', { failing: 'true' })}>Show all ${count(total)}</a>` : nothing}</header>
  ${table(items)}</section>` : nothing);

/**
 * @param {JobPage} page
 * @param {Record<string, string | undefined>} parameters
 */
const list = ({ items, next, total }, parameters) => html`${table(items)}
  <p class="next"><span class="quiet">${total > items.length ? `${items.length} of ` : ''}${counted(total, 'job')}</span>
    ${next ? html`<a href=${link('jobs', { ...parameters, from: next })}>Next ${LIMIT}</a>` : nothing}</p>`;

/** @param {Job[]} items */
const table = (items) => html`
  <table class="rows jobs list" aria-label="Jobs"><thead><tr>
    <th scope="col">Job</th><th scope="col" class="c-short">State</th><th scope="col" class="c-strip">Recent runs</th>
    <th scope="col">Latest run</th><th scope="col" class="c-short">Last success</th></tr></thead>
  <tbody>${repeat(items, (one) => one.name, (one) => html`<tr>
    <td><a class="name" href=${link('job', { name: one.name })}>${visible(one.name)}</a><div class="detail">${schedule(one)}</div></td>
    <td>${badge(STATES[one.state])}</td>
    <td>${strip(one)}</td>
    <td>${one.runs.slice(one.failureIndex).slice(0, 1).map((run) => html`${run.id}: ${outcome(run)}
      <div class="detail">${duration(run.durationMillis)}, ${visible(run.holder)}</div>`)}</td>
    <td data-label="last success">${ago(one.lastSuccess)}</td></tr>`)}</tbody></table>`;

/** @param {Job} one */
const details = (one) => html`
  <header class="page"><h1 class="long">${visible(one.name)}</h1>${badge(STATES[one.state])}
    <button @click=${() => (mayChange() ? pause(one.name) : openAccess())}>Pause…</button>
    ${one.pause ? html`<button @click=${() => (mayChange() ? resume(one) : openAccess())}>Resume…</button>` : nothing}
    <button @click=${() => (mayChange() ? forget(one.name) : openAccess())}>Forget…</button></header>
  ${inMemory(one)}
  <section aria-label="Summary"><dl class="facts wide">
    <dt>Runs</dt><dd>${schedule(one)}</dd>
    ${one.pause ? html`<dt>Paused until</dt><dd>${moment(one.pause.until)}: ${visible(one.pause.reason)}</dd>` : nothing}
    <dt>Last success</dt><dd>${ago(one.lastSuccess)}</dd>
    <dt>Overdue after</dt><dd>${one.overdueAt ? moment(one.overdueAt) : 'never'}</dd>
    ${one.runs[0]?.outcome === 'running' ? html`<dt>Lock</dt><dd><a href=${link('resource', { name: one.name })}>Holder and waiters</a></dd>` : nothing}
  </dl></section>
  <section aria-label="Recent runs"><header><h2>Recent runs</h2></header>
    <table class="rows jobs"><thead><tr>
      <th scope="col">Run</th><th scope="col">Outcome</th><th scope="col">Holder</th>
      <th scope="col" class="c-short">Start</th><th scope="col" class="c-short">Duration</th></tr></thead>
    <tbody>${history(one).map((entry) => ('id' in entry ? attempt(entry) : html`<tr>
      <td>${periods(entry)}</td><td colspan="4" class="quiet">${visible(absence(entry))}</td></tr>`))}</tbody></table></section>`;

/** @param {JobRun} run */
const attempt = (run) => html`<tr>
  <td>${run.id} ${run.attempt > 1 ? html`<span class="tag">attempt ${run.attempt}</span>` : nothing}</td>
  <td>${badge([outcome(run), OUTCOMES[run.outcome][1]])}</td>
  <td>${visible(run.holder)}</td>
  <td data-label="started"><time datetime=${run.start} title=${moment(run.start)}>${stamp(run.start)}</time></td>
  <td data-label="ran for">${duration(run.durationMillis)}</td></tr>`;

/** @param {string} name */
const pause = (name) => confirm({
  title: 'Pause the job',
  why: 'Shown in the history of the job',
  load: () => load(name),
  about: () => html`<p>No attempt of <b class="long">${visible(name)}</b> or of a job below it will start. A run that is under way will finish.</p>`,
  fields: () => html`<label for="pause-time">Time</label>
    <input id="pause-time" name="for" required pattern="[0-9]+(\\.[0-9]+)?[smhd]" autocomplete="off" placeholder="30m, 2h or 3d">`,
  act: (reason, form) => /** @type {Promise<PauseChange>} */ (ask(`jobs/${segment(name)}/pause`, { reason, for: form.get('for') }, { method: 'PUT' })),
  done: (change) => `${visible(name)} is paused until ${moment(change.pause.until)}.`,
});

/** @param {Job} one */
function resume(one) {
  const name = one.pause?.name ?? one.name;
  confirm({
    title: 'Resume the job',
    why: 'Written to the log',
    load: () => load(one.name),
    about: () => html`<p>This ends the pause of <b class="long">${visible(name)}</b> and of the jobs below it. Each runs at its next call.</p>`,
    act: (reason) => ask(`jobs/${segment(name)}/pause`, { reason }, { method: 'DELETE' }),
    done: () => `${visible(name)} is resumed.`,
  });
}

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
