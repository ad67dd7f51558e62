/** Records a video of the stage and its caption from a canvas, in the sandbox, a lesson or Present mode. */
import { Camera } from './camera.js';
import { begin, save } from './save.js';

/** Recording formats, most widely supported first. */
const FORMS = [
  ['video/mp4;codecs=avc1.42E01F', 'mp4'],
  ['video/webm;codecs=vp9', 'webm'],
  ['video/webm', 'webm'],
];
/** The maximum length of one recording. */
const MAX_SECONDS = 300;
/** Frames per second. */
const RATE = 25;
/** The maximum width in pixels. */
const MAX_WIDTH_PX = 1600;

/** A bar with the elapsed time and a stop button. @param {import('./save.js').Page} page @param {() => void} end */
function bar(page, end) {
  const panel = document.createElement('div');
  panel.className = 'row';
  panel.setAttribute('role', 'status');
  panel.style.cssText =
    'position:fixed;z-index:60;top:8px;left:50%;transform:translateX(-50%);padding:6px 8px 6px 14px;' +
    'background:var(--ink);color:var(--paper);border-radius:10px;box-shadow:var(--shadow)';
  const time = document.createElement('span');
  const stop = document.createElement('button');
  Object.assign(stop, { type: 'button', className: 'button', textContent: page.say('film.stop') });
  stop.dataset.testid = 'film-stop';
  stop.addEventListener('click', end);
  panel.append(time, stop);
  document.body.append(panel);
  return {
    panel,
    tell: (/** @type {number} */ seconds) => {
      time.textContent = `● ${page.say('film.recording')} ${seconds} s`;
    },
  };
}

/** @param {import('./save.js').Page} page */
export async function record(page) {
  const form = globalThis.MediaRecorder && FORMS.find(([type]) => MediaRecorder.isTypeSupported(type));
  const stage = document.querySelector('.stage');
  if (!form || !HTMLCanvasElement.prototype.captureStream) throw new Error(page.say('film.cannot'));
  if (!stage) throw new Error(page.title);
  begin(page);
  const { width, height } = stage.getBoundingClientRect();
  const camera = new Camera({ width, height, scale: Math.min(2, MAX_WIDTH_PX / width) });
  await camera.shoot();

  const recorder = new MediaRecorder(camera.canvas.captureStream(RATE), {
    mimeType: form[0],
    videoBitsPerSecond: 6_000_000,
  });
  /** @type {Blob[]} */
  const parts = [];
  recorder.ondataavailable = ({ data }) => parts.push(data);
  const ended = new Promise((done) => {
    recorder.onstop = done;
  });
  const end = () => {
    if (recorder.state !== 'inactive') recorder.stop();
  };
  const { panel, tell } = bar(page, end);
  const began = performance.now();
  recorder.start(1000);
  globalThis.kraftscope.play();
  while (recorder.state !== 'inactive') {
    const since = performance.now();
    // If a frame cannot be drawn, the video repeats the previous one.
    await camera.shoot().catch(() => {});
    const seconds = Math.floor((since - began) / 1000);
    tell(seconds);
    if (seconds >= MAX_SECONDS) end();
    // On a slow machine the page gets at least a third of the time.
    const took = performance.now() - since;
    await new Promise((done) => {
      setTimeout(done, Math.max(1000 / RATE - took, took / 2));
    });
  }
  await ended;
  panel.remove();
  globalThis.kraftscope.pause();
  return save(`kraftscope.${form[1]}`, new Blob(parts, { type: form[0].split(';')[0] }));
}
