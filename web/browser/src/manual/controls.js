// The steps of a picture that run in the page. See mod.rs.

// The page is at rest once its markup has not changed for this long.
const QUIET_MILLIS = 400;
const MAX_CHECKS = 50;
const MAX_PRESSES = 30;

function check(refusal) {
  if (refusal) throw new Error(refusal);
}

// The page keeps names and numbers together with non-breaking spaces.
const plain = (text) => text.replace(/\s+/g, ' ').trim();

window.controls = {
  load(scenario) {
    check(kraftscope.load(scenario));
    kraftscope.pause();
  },

  act: (line) => check(kraftscope.act(line)),

  async scene(name) {
    check(kraftscope.scene(name));
    // The cards glide to their new places, which on the recorder's clock would be the start of the next beat.
    await window.recorder?.skipMotion();
  },

  scrollTo: (id) => document.querySelector(`[data-testid=${id}]`).scrollIntoView(),

  // An error stays in the picture, so that it is noticed.
  dismissNotice: () => document.querySelector('[data-bad=false] [data-testid=notice-dismiss]')?.click(),

  shows: (text) => plain(document.body.innerText).includes(text),

  find(label) {
    const all = [...document.querySelectorAll('button:enabled, a, summary, label')];
    return all.find((control) => control.checkVisibility() && plain(control.textContent).includes(label));
  },

  choose(label) {
    this.find(label).click();
  },

  forward() {
    document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowRight', bubbles: true }));
  },

  async forwardTo(text) {
    for (let presses = 0; presses < MAX_PRESSES; presses += 1) {
      if (this.shows(text)) return;
      this.forward();
      await this.settle();
    }
    throw new Error(`the text did not appear within ${MAX_PRESSES} presses`);
  },

  async settle() {
    for (let checks = 0; checks < MAX_CHECKS; checks += 1) {
      let hasChanged = false;
      const observer = new MutationObserver(() => {
        hasChanged = true;
      });
      observer.observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true });
      await new Promise((done) => setTimeout(() => requestAnimationFrame(done), QUIET_MILLIS));
      observer.disconnect();
      if (!hasChanged) return;
    }
    throw new Error('the page does not come to rest');
  },
};
