// Records beats and their captions with the video export's camera. It follows webp.js; see mod.rs.
// The page plays on a fake clock, so the result does not depend on the speed of the machine.
const CAMERA = { width: 960, height: 460, scale: 1, caption: 92 };
const FRAME_MILLIS = 100;
// The longest motion of a beat.
const MOTION_MILLIS = 3000;
// How long the last frame of a beat is shown.
const HOLD_MILLIS = 1300;
const BYTES_PER_MILLI = 35;
const MAX_BEATS = 16;

let now = performance.now();
performance.now = () => now;

const stageSize = document.createElement('style');
stageSize.textContent = `.stage {
  flex: none !important;
  width: ${CAMERA.width}px !important;
  height: ${CAMERA.height}px !important;
}`;
document.head.append(stageSize);
document.documentElement.dataset.theme = 'light';

const animation = new AnimatedWebp(CAMERA.width, CAMERA.height + CAMERA.caption);

function nextFrame() {
  now += FRAME_MILLIS;
  return new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
}

// A large frame, as in a cross-fade, is held longer and replaces the following frames.
function isOverBudget() {
  const latest = animation.frames.at(-1);
  return latest && latest.duration < Math.min(4 * FRAME_MILLIS, latest.data.length / BYTES_PER_MILLI);
}

async function recordBeat(camera) {
  let recordedMarkup = '';
  for (let passed = FRAME_MILLIS; passed < MOTION_MILLIS; passed += FRAME_MILLIS) {
    await nextFrame();
    const markup = document.querySelector('.stage').innerHTML;
    if (isOverBudget()) {
      animation.hold(FRAME_MILLIS);
    } else if (markup !== recordedMarkup) {
      recordedMarkup = markup;
      await camera.shoot();
      animation.add(camera.canvas, 4, FRAME_MILLIS);
    }
  }
  await camera.shoot();
  animation.add(camera.canvas, 1, FRAME_MILLIS);
  animation.hold(HOLD_MILLIS);
}

window.recorder = {
  // Records the current beat and the following ones, up to the first whose caption contains the text.
  async recordTo(text) {
    const camera = await kraftscopeLater('camera.create', CAMERA);
    const captions = [];
    while (captions.length < MAX_BEATS) {
      await recordBeat(camera);
      const caption = kraftscope.at().beat?.text.replace(/\s/g, ' ') ?? '';
      if (caption.includes(text)) {
        animation.hold(HOLD_MILLIS);
        return;
      }
      captions.push(caption);
      controls.forward();
    }
    throw new Error(`none of these captions has the text: ${captions.join(' | ')}`);
  },

  async skipMotion() {
    for (let passed = 0; passed < MOTION_MILLIS; passed += FRAME_MILLIS) await nextFrame();
  },

  file: () => animation.toBase64(),
};
