/** The state that all pages share: the server's status, and the scheduling of rendering. */
import { ask, Problem } from './server.js';

/**
 * The last response to `GET /info`, or null if there is none.
 *
 * @type {Info | null}
 */
export let info = null;

/**
 * The last response to `GET /cluster`, or null for a server in memory.
 *
 * @type {Cluster | null}
 */
export let cluster = null;

let draw = () => {};
let planned = false;

/**
 * Sets the function that renders the screen.
 *
 * @param {() => void} drawScreen
 */
export function onDraw(drawScreen) {
  draw = drawScreen;
}

/** Schedules rendering for the next animation frame. Multiple calls before that frame render only once. */
export function changed() {
  if (planned) return;
  planned = true;
  requestAnimationFrame(() => {
    planned = false;
    draw();
  });
}

/** Loads the status of the server and of its cluster. */
export async function loadInfo() {
  try {
    info = await ask('info');
    cluster = info?.alone === false && mayRead() ? await ask('cluster') : null;
  } catch (error) {
    if (error instanceof Problem && error.isAccess) info = null;
  }
  changed();
}

/** Returns whether this server is known to be one of several nodes. Only then does the console speak of nodes. */
export const hasPeers = () => cluster !== null && !(cluster.members.length === 1 && cluster.members[0].name === cluster.node);

/** Returns whether the user may make changes. */
export const mayChange = () => Boolean(info?.access.changes);

/** Returns whether the user may view locks. This is assumed to be true until the role is known. */
export const mayRead = () => !info || info.access.role === 'reader' || info.access.role === 'operator';
