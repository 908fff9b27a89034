/** Shows the nodes of the cluster: the leader, the replication lag of the others, and the remaining lease of this node. */
import { html, nothing } from './lit.js';
import { count, duration } from './format.js';
import { cluster } from './state.js';

/** Renders the table of nodes, or nothing for a standalone server. */
export function nodes() {
  if (!cluster) return nothing;
  const { leader, leaseLeftMillis, members, node, unready } = cluster;
  return html`<section aria-label="Nodes">
    <header><h2>Nodes</h2><span class="quiet" title="How long this node keeps its clients if it cannot reach the other nodes">lease ${duration(leaseLeftMillis)}</span></header>
    ${unready ? html`<p class="refusal">${unready}</p>` : leader ? nothing : html`<p class="refusal">The cluster has no leader, so it grants no locks.</p>`}
    <table class="rows nodes"><tbody>${members.map((one) => html`<tr>
      <td class="cut" title=${one.address}>${one.name}${one.name === node ? html` <span class="quiet">this node</span>` : nothing}</td>
      <td class=${one.answers === false ? 'bad' : 'quiet'}>${state(one)}</td></tr>`)}</tbody></table>
  </section>`;
}

/** @param {ClusterNode} node */
function state({ leads, answers, entriesBehind, votes }) {
  const behind = entriesBehind ? `${count(entriesBehind)} entries behind` : entriesBehind === 0 ? 'up to date' : '';
  return [leads ? 'leader' : '', votes ? '' : 'joining', answers === false ? 'not responding' : '', leads ? '' : behind].filter(Boolean).join(', ') || 'follower';
}
