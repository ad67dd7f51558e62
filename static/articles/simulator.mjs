/** Asks the page's worker for the motion of a figure (`web/worker/src/figures.rs`). It loads at the first request. */

/** A `viewBox`, and the numbers of the items that are drawn. @typedef {[string, number[]]} Frame */
/** @typedef {{ items: string[], frames: Frame[], interval: number }} Motion */

/** @type {'absent' | 'loading' | 'ready'} */
let state = 'absent';
/** @type {Worker} */
let worker;
/** The language file, until the worker has received it. */
let words = '';
/** The worker replies in order. @type {((motion: Motion | undefined) => void)[]} */
const waiting = [];

async function start() {
  state = 'loading';
  worker = new Worker(new URL('../kraftscope-worker_loader.js', import.meta.url));
  const hasStarted = new Promise((done, fail) => {
    worker.onerror = fail;
    worker.onmessage = ({ data }) => (typeof data === 'string' ? waiting.shift()?.(JSON.parse(data).Ok) : done(null));
  });
  [words] = await Promise.all([fetch('words.json').then((response) => response.text()), hasStarted]);
  state = 'ready';
  document.documentElement.dataset.simulator = state;
}

/**
 * The frames of a beat, or nothing while the simulator is loading. If it cannot load, figures go on without motion.
 * @param {{ source: object, room: number[] }} figure
 * @param {number} beat
 * @returns {Promise<Motion | undefined> | undefined}
 */
export function motionOf({ source, room }, beat) {
  if (state === 'absent') start().catch((error) => console.warn('kraftscope: figures stay still:', error));
  if (state !== 'ready') return undefined;
  worker.postMessage(JSON.stringify({ source, room, beat, words, lang: document.documentElement.lang }));
  words = '';
  return new Promise((done) => waiting.push(done));
}
