// Records the running cluster and its caption with the video export's camera. It follows webp.js; see mod.rs.
// The page plays on a fake clock, so the result does not depend on the speed of the machine.
const CAMERA = { width: 960, height: 460, scale: 1, caption: 92 };
const FRAME_MILLIS = 100;
// How long a change of the scene moves, and how long a recording goes on after its text has appeared.
const MOTION_MILLIS = 1000;
const HOLD_MILLIS = 2500;
const BYTES_PER_MILLI = 80;
const MAX_MILLIS = 40000;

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

async function recordFrame(camera) {
  await nextFrame();
  if (isOverBudget()) return animation.hold(FRAME_MILLIS);
  await camera.shoot();
  animation.add(camera.canvas, 4, FRAME_MILLIS);
}

window.recorder = {
  // Plays until shortly after the page has shown the text.
  async recordTo(text) {
    const camera = await kraftscopeLater('camera.create', CAMERA);
    kraftscope.play();
    for (let passed = 0; !controls.shows(text); passed += FRAME_MILLIS) {
      if (passed > MAX_MILLIS) throw new Error('the text did not appear');
      await recordFrame(camera);
    }
    for (let passed = 0; passed < HOLD_MILLIS; passed += FRAME_MILLIS) await recordFrame(camera);
  },

  async skipMotion() {
    for (let passed = 0; passed < MOTION_MILLIS; passed += FRAME_MILLIS) await nextFrame();
  },

  file: () => animation.toBase64(),
};
