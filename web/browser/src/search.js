// Measures search on the Learn page, for `cargo xtask browser-bench search`. Times are in milliseconds.
const painted = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
const pause = (millis) => new Promise((done) => setTimeout(done, millis));
const KEY_INTERVAL_MS = 60;

// A first visit saves the whole site in the background.
async function savedOffline() {
  if (location.protocol === 'file:') return;
  await navigator.serviceWorker.ready;
  const count = async () => (await (await caches.open((await caches.keys())[0])).keys()).length;
  let before;
  do {
    before = await count();
    await pause(1500);
  } while ((await count()) > before);
}

async function shown(css) {
  do await painted();
  while (!document.querySelector(css));
}

function type(text) {
  const box = document.querySelector('#search-input');
  box.value = text;
  box.dispatchEvent(new InputEvent('input', { bubbles: true }));
}

function summary(times) {
  times.sort((a, b) => a - b);
  const at = (share) => Math.round(times[Math.floor((times.length - 1) * share)]);
  return { count: times.length, median: at(0.5), p95: at(0.95), max: at(1) };
}

async function measure(questions) {
  await savedOffline();
  performance.clearResourceTimings();
  const asked = performance.now();
  type(questions[0]);
  await shown('.search-text');
  const answered = performance.now();
  const files = performance.getEntriesByType('resource').filter((it) => /\/(search|catalog|levels)\//.test(it.name));
  const keys = [];
  const pictures = [];
  for (const question of questions) {
    for (let length = 1; length <= question.length; length++) {
      await pause(KEY_INTERVAL_MS);
      const pressed = performance.now();
      type(question.slice(0, length));
      await painted();
      keys.push(performance.now() - pressed);
    }
    // Without a clear winner, a passage has a picture only once it is selected.
    const arrow = new KeyboardEvent('keydown', { key: 'ArrowDown', bubbles: true });
    document.querySelector('#search-input').dispatchEvent(arrow);
    const typed = performance.now();
    await shown('[data-testid=search-picture] svg');
    pictures.push(performance.now() - typed);
  }
  return {
    first_after_texts: Math.round(answered - Math.max(asked, ...files.map((it) => it.responseEnd))),
    key: summary(keys),
    picture_after_last_key: summary(pictures),
    uncompressed_bytes: files.reduce((sum, it) => sum + it.decodedBodySize, 0),
  };
}
