/** Shows the environment and the health of the server. */
import { html, nothing, ref } from './lit.js';
import { isAway } from './contact.js';
import { age, counted, duration, moment } from './format.js';
import { isDown } from './nodes.js';
import { cluster, hasPeers, info } from './state.js';
import { visible } from './text.js';

/** Returns a label for the state of the server, a CSS colour class, and an explanation. */
export function health() {
  if (isAway()) return { word: 'No response', colour: 'bad', meaning: 'The server is not responding.' };
  if (!info) return { word: '…', colour: '', meaning: '' };
  if (info.draining) return { word: 'Draining', colour: 'warn', meaning: 'The server accepts no new connections. It shuts down when its holders have finished, or at the drain timeout.' };
  if (info.cutOffMillis) {
    return { word: `Cut off for ${duration(info.cutOffMillis)}`, colour: 'bad', meaning: 'This node cannot reach its cluster. It shows the last known state of the locks.' };
  }
  if (!info.ready) {
    return { word: 'Not ready', colour: 'bad', meaning: cluster?.unready && !hasPeers() ? `No locks are granted, because ${cluster.unready}.` : 'The server is not accepting lock clients.' };
  }
  if (info.otherTables) {
    return { word: 'Group conflict', colour: 'bad', meaning: `Another lock table answers in this server's multicast group: ${visible(info.otherTables.join(', '))}. Stop one of the servers, or give each its own group.` };
  }
  const down = cluster?.members.filter(isDown).map(({ name }) => name) ?? [];
  if (down.length && hasPeers()) return { word: `${counted(down.length, 'node')} down`, colour: 'warn', meaning: `The cluster is running without ${down.join(' and ')}.` };
  return { word: 'Ready', colour: 'good', meaning: `The server is granting locks. Up for ${age(info.startedAt)}, since ${moment(info.startedAt)}.` };
}

/** Renders the name of the environment in its colour, so that operators do not release a lock in the wrong environment. */
export function environment() {
  if (!info?.environment) return nothing;
  const { name, color } = info.environment;
  return html`<span class="environment" title="Environment" ${ref((element) => {
    if (element instanceof HTMLElement && color) {
      element.style.background = color;
      element.style.color = isDark(color) ? '#fff' : '#000';
    }
  })}>${visible(name)}</span>`;
}

/**
 * Returns whether white text is more readable than black on this colour, based on its WCAG relative luminance.
 *
 * @param {string} color a hex colour such as `#b3261e`
 */
function isDark(color) {
  const [red, green, blue] = [1, 3, 5].map((at) => (parseInt(color.slice(at, at + 2), 16) / 255) ** 2.2);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue < 0.18;
}
