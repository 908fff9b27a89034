/** Shows the nodes of the cluster: the leader, the replication lag of the others, and the remaining lease of this node. */
import { html, nothing } from './lit.js';
import { count, counted, duration } from './format.js';
import { cluster, hasPeers } from './state.js';

/** Renders the table of nodes, or nothing for a single server. */
export function nodes() {
  if (!cluster || !hasPeers()) return nothing;
  const { leader, leaseLeftMillis, members, node, spareNodes, unready } = cluster;
  return html`<section aria-label="Nodes">
    <header><h2>Nodes</h2><span class="quiet" title="How long this node keeps its clients if it cannot reach the other nodes">lease ${duration(leaseLeftMillis)}</span></header>
    ${unready ? html`<p class="refusal">${unready}</p>` : leader ? nothing : html`<p class="refusal">The cluster has no leader, so it grants no locks.</p>`}
    <table class="rows nodes"><tbody>${members.map((one) => html`<tr>
      <td class="cut" title=${one.address}>${one.name}${one.name === node ? html` <span class="quiet">this node</span>` : nothing}</td>
      <td class=${isDown(one) ? 'bad' : 'quiet'}>${state(one)}</td></tr>`)}</tbody></table>
    ${members.length > 1 ? html`<p class=${spareNodes ? 'hint' : 'refusal'}>${spareNodes
    ? `${counted(spareNodes, 'node')} may be stopped.` : 'Do not stop another node. Without a majority, the cluster grants no locks.'}</p>` : nothing}
  </section>`;
}

/** @param {ClusterNode} node */
export const isDown = ({ answers, serves, votes }) => answers === false || (votes && serves === false);

/** @param {ClusterNode} node */
function state(node) {
  const { leads, answers, entriesBehind, votes } = node;
  if (isDown(node)) return `${answers === false ? 'not responding' : 'not serving clients'}${entriesBehind ? `, ${count(entriesBehind)} entries behind` : ''}`;
  const behind = entriesBehind ? `${count(entriesBehind)} entries behind` : entriesBehind === 0 ? 'up to date' : '';
  return [leads ? 'leader' : '', votes ? '' : 'joining', leads ? '' : behind].filter(Boolean).join(', ') || 'follower';
}
