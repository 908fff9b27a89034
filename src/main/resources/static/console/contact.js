/** Tracks whether the server is responding. Any data from it counts, and the event stream delivers some every second. */

/** After this much silence the server is considered unresponsive. The limit is shorter while the event stream is open. */
const SILENCE_MILLIS = { live: 4000, asked: 9000 };

/** Whether the event stream is open. */
export let isLive = false;
let isLost = false;
/** When the server last sent data, or when the visibility of the page last changed. */
let heardMillis = performance.now();

/** Records that data has arrived from the server. */
export function heard() {
  heardMillis = performance.now();
  isLost = false;
}

/** Records that a request received no response. */
export function unheard() {
  isLost = true;
}

/**
 * Records that the event stream has opened or closed.
 *
 * @param {boolean} live
 */
export function setLive(live) {
  isLive = live;
}

/** Returns whether the server is unreachable or has been silent for too long. */
export const isAway = () => isLost || performance.now() - heardMillis > (isLive ? SILENCE_MILLIS.live : SILENCE_MILLIS.asked);

// A hidden page has no event stream, so the time for which it was hidden does not count as silence.
document.addEventListener('visibilitychange', () => {
  heardMillis = performance.now();
});
