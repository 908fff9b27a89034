/** The server dialog, which shows the version, the current counts, the cluster nodes and the button that drains the server. */
import { html, nothing } from './lit.js';
import { closeDialog, openDialog } from './dialog.js';
import { age, counted, moment } from './format.js';
import { health } from './identity.js';
import { nodes } from './nodes.js';
import { drain } from './release.js';
import { hasPeers, info, mayChange } from './state.js';

/** Opens the server dialog. */
export const openServer = () => openDialog('This server', () => html`
  <h2>This server</h2>
  ${health().colour === 'good' ? nothing : html`<p class="hint">${health().meaning}</p>`}
  ${info ? html`<dl class="facts">
    <dt>Version</dt><dd>${info.version}</dd>
    ${hasPeers() ? html`<dt>Node</dt><dd>${info.node}</dd>` : html`<dt>Storage</dt><dd>${info.alone ? 'In memory' : 'On disk'}</dd>`}
    <dt>Started</dt><dd>${moment(info.startedAt)}, ${age(info.startedAt)} ago</dd>
    ${info.counts ? html`<dt>Now</dt><dd>${counted(info.counts.sessions, 'session')}, ${counted(info.counts.holders, 'lock')} held, ${
      counted(info.counts.waiters, 'request')} waiting</dd>` : nothing}
  </dl>` : nothing}
  ${nodes()}
  <div class="buttons">
    ${mayChange() && !info?.draining ? html`<button @click=${drain}>Drain and shut down…</button>` : nothing}
    <button class="primary" @click=${closeDialog} autofocus>Close</button>
  </div>`);
