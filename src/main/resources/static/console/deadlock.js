/** Shows deadlocked sessions, each with a button that ends the session. */
import { html } from './lit.js';
import { person } from './clients.js';
import { circleOf, picture } from './graph.js';
import { resourceName } from './parts.js';
import { endButton } from './release.js';

/**
 * Renders each deadlock in a wait graph as a table of its sessions.
 *
 * @param {Graph} graph
 */
export function deadlocks(graph) {
  const { nodes, edges } = picture(graph);
  const labels = new Map(nodes.map(({ id, label }) => [id, label]));
  const clients = new Map(graph.nodes.map(({ id, client }) => [id, client]));
  // The same sessions may form several cycles, which are shown as one deadlock.
  const cycles = new Map(graph.cycles.map((cycle) => [[...cycle].sort().join(), cycle]));
  return [...cycles.values()].map((cycle) => {
    const members = new Set(cycle);
    /** @param {string} kind @param {string} session */
    const ends = (kind, session) => edges.filter((edge) => edge.kind === kind && edge.from === session).map(({ to }) => to);
    const circle = circleOf(edges, [cycle]);
    /** @param {string} kind @param {string} session */
    const names = (kind, session) => [...new Set(ends(kind, session))].filter((id) => circle.has(id)).map((id) => html`<div>${resourceName(labels.get(id) ?? id)}</div>`);
    return html`<section class="alarm" aria-label="Deadlock">
      <header><h2 role="alert">Deadlock: ${members.size === 1 ? 'a session waits for itself' : `${members.size} sessions wait for each other`}</h2><span>To break the deadlock, end one of these sessions.</span></header>
      <table class="rows deadlock"><thead><tr><th scope="col">Client</th><th scope="col">Holds</th><th scope="col">Waits for</th>
        <th scope="col" class="c-act"><span class="unseen">Action</span></th></tr></thead>
      <tbody>${cycle.map((session) => html`<tr>
        <td class="c-who">${person(clients.get(session), session.slice(2))}</td><td class="c-holds">${names('holds', session)}</td><td class="c-waits">${names('waits', session)}</td>
        <td class="c-act">${endButton(session.slice(2), clients.get(session))}</td></tr>`)}</tbody></table>
    </section>`;
  });
}
