// One student in two tabs of the course system in `course.js`. Each tab is a frame with its own API; this window is the
// server. After every event:
//
// - No recorded answer has disappeared, and the grade has not gone down.
// - An answer whose verdict is shown is on the server or, during an outage, in the browser. After an outage, it arrives
//   without a reload.
// - A tab that says "saved" has no answer that the server lacks.

const ANNA = { student_id: '11', student_name: 'Schmidt, Anna' };
const BEN = { student_id: '12', student_name: 'Ito, Ben' };
const DRILLS = ['vote-1', 'vote-2'];
const QUESTIONS = 3;

const tabs = [];
/** The first answer to each question and whether it was right, by the question's name. */
let given;
/** What the server had at the previous check. */
let previous;
/** The events so far, and at the end `passed` or the failure. */
var trace = [];
var outcome;

function check(holds, what) {
  if (!holds) throw new Error(what);
}

async function until(condition) {
  while (!condition()) await new Promise((next) => setTimeout(next, 10));
}

const all = (tab, id) => [...tab.page.document.querySelectorAll(`[data-testid=${id}]`)];
const one = (tab, id) => all(tab, id)[0];
const stateOf = (tab) => tab.page.document.documentElement?.dataset.lms;
const isOutdated = (tab) => stateOf(tab) === 'outdated' && Boolean(one(tab, 'lms-reload'));
const isOpen = (tab) => Boolean(tab.document.querySelector('iframe'));
const points = () => [...given.values()].filter((answer) => answer.isRight).length;
const unsent = () => Object.keys(localStorage).filter((key) => key.includes('.course.')).map((key) => JSON.parse(localStorage[key]).unsent).join('');

/** Waits for a condition. Returns false if the tab refuses to continue instead. */
async function reaches(tab, condition) {
  await until(() => isOutdated(tab) || condition());
  return !isOutdated(tab);
}

/** The choices in suspend data, by the question's name. */
async function choicesIn(data) {
  if (!data?.trim()) return new Map();
  const bytes = Uint8Array.from(atob(data), (letter) => letter.charCodeAt(0));
  const [, , state] = await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate'))).json();
  const own = state.replies.map(([option], index) => [`question ${index}`, option]);
  const drills = Object.entries(state.work).flatMap(([item, work]) => work.decided.map(([choice], index) => [`${item} ${index}`, choice]));
  return new Map([...own, ...drills].filter(([, choice]) => choice !== null));
}

async function checkHasAll(data, what) {
  const choices = await choicesIn(data);
  for (const [name, { choice }] of given) check(choices.get(name) === choice, `${what} lacks ${name}`);
}

async function checkSaved(tab) {
  const [isSaved, data, score] = [stateOf(tab) === 'saved', stored.suspend_data, Number(stored[SCORE] ?? 0)];
  if (!isSaved) return;
  await checkHasAll(data, 'the page says "saved", but the server');
  check(Math.abs(score - (100 * points()) / (5 * DRILLS.length + QUESTIONS)) < 0.01, `${points()} points gave ${score}%`);
}

async function checkServer() {
  const now = { score: Number(stored[SCORE] ?? 0), choices: await choicesIn(stored.suspend_data) };
  check(now.score > previous.score - 0.01, `the grade fell from ${previous.score} to ${now.score}`);
  for (const [name, choice] of previous.choices) check(now.choices.get(name) === choice, `the server lost ${name}`);
  previous = now;
}

async function recordVerdict(tab, name, answer) {
  check(!given.has(name), `${name} was asked twice`);
  given.set(name, answer);
  const isOutage = isCut || accepts === 0;
  if (!isOutage && tab.hasSeenOutage) await until(() => stateOf(tab) === 'saved');
  check(isOutage || stateOf(tab) === 'saved', 'a verdict appeared before its commit');
  await (isOutage ? checkHasAll(unsent(), 'during an outage, the browser') : checkSaved(tab));
}

/** Waits for a visit to start, and checks that it has all work. Returns false if it is outdated. */
async function arrive(tab) {
  await until(() => !tab.page.isOld);
  if (!(await reaches(tab, () => ['saved', 'unsaved'].includes(stateOf(tab)) && one(tab, 'task-who')?.value))) return false;
  check(one(tab, 'homework-progress').textContent.includes(`done${points()} of`), 'a new visit has other points');
  await checkSaved(tab);
  return true;
}

/** Loads the course system's page. It overtakes the closing beacon of the previous visit. */
async function reload(tab) {
  if (isOpen(tab)) tab.closeFrame();
  tab.hasSeenOutage = false;
  tab.launch(ANNA);
  check(await arrive(tab), 'a new visit is refused');
}

/** Reloads a tab that is closed, or that asks for it. */
async function visit(tab) {
  if (!isOpen(tab) || isOutdated(tab)) await reload(tab);
}

const EVENTS = {
  async drill(tab, random) {
    await visit(tab);
    const drill = DRILLS[random(DRILLS.length)];
    const choice = ['yes', 'no'][random(2)];
    one(tab, `item-drill-${drill}`)?.click();
    if (!(await reaches(tab, () => ['figure', 'summary'].includes(one(tab, 'drill')?.dataset.state)))) return;
    const { state, position } = one(tab, 'drill').dataset;
    if (state === 'figure') {
      one(tab, `drill-choice-${choice}`).click();
      if (!(await reaches(tab, () => one(tab, 'drill-feedback')))) return;
      const isRight = one(tab, 'drill-feedback').dataset.result === 'right';
      await recordVerdict(tab, `drill ${drill} ${position}`, { choice, isRight });
      one(tab, 'drill-next').click();
    }
    one(tab, 'to-homework').click();
    await reaches(tab, () => one(tab, 'homework-progress'));
  },
  async choose(tab, random) {
    await visit(tab);
    const [index, choice] = [random(QUESTIONS), random(2)];
    const option = () => all(tab, `answer-${choice}`)[index];
    if (option()?.ariaDisabled !== 'false') return;
    option().click();
    if (!(await reaches(tab, () => option().ariaDisabled === 'true'))) return;
    await recordVerdict(tab, `question ${index}`, { choice, isRight: choice === 0 });
  },
  reload,
  async reloadFrame(tab) {
    if (!isOpen(tab)) return;
    tab.page.isOld = true;
    tab.page.location.reload();
    await arrive(tab);
  },
  exit: (tab) => isOpen(tab) && tab.leave(),
  /** Moodle erases local storage, so the next visit depends on IndexedDB. */
  login() {
    tabs.forEach(EVENTS.exit);
    localStorage.clear();
  },
  async back(tab) {
    EVENTS.exit(tab);
    tab.launch(ANNA, 'Back');
    check(!(await arrive(tab)), 'a page from the cache continues');
    await until(() => one(tab, 'lms-file'));
  },
  freeze: (tab) => (tab.missesEvents = !tab.missesEvents),
  serverFails: () => (accepts = 0),
  networkFails: () => (isCut = true),
  /** The student does not wait for the next automatic try. */
  async recover() {
    for (const tab of tabs) tab.hasSeenOutage ||= isCut || accepts === 0;
    accepts = Infinity;
    isCut = false;
    for (const tab of tabs.filter(isOpen)) {
      await reaches(tab, () => {
        one(tab, 'lms-send')?.click();
        return stateOf(tab) === 'saved';
      });
      await checkSaved(tab);
    }
  },
  /** Ben uses this computer in between. */
  async otherStudent(tab) {
    tabs.forEach(EVENTS.exit);
    const attempt = stored;
    stored = {};
    tab.launch(BEN);
    await until(() => one(tab, 'task-who')?.value === 'Ben Ito');
    const isEmpty = !tab.page.document.querySelector('.hw-item:not([data-state=new]), .answer[aria-pressed=true]');
    tab.leave();
    check(isEmpty && !stored.suspend_data, "Ben got Anna's work");
    stored = attempt;
  },
};

/** A linear congruential generator of numbers below a limit. */
function generator(seed) {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return (limit) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
}

function randomEvents(seed, count) {
  const random = generator(seed);
  const names = [...Object.keys(EVENTS), 'recover', 'choose', ...Array(6).fill('drill')];
  return Array.from({ length: count }, () => `${names[random(names.length)]} ${random(2)}`);
}

/** Plays events such as `drill 0`, each with the index of its tab, in a new attempt. */
async function play(events, seed) {
  while (tabs.length < 2) {
    const frame = document.body.appendChild(Object.assign(document.createElement('iframe'), { src: 'course.html' }));
    await new Promise((loaded) => (frame.onload = loaded));
    tabs.push(frame.contentWindow);
  }
  for (const tab of tabs) tab.missesEvents = false;
  stored = {};
  given = new Map();
  previous = { score: 0, choices: new Map() };
  const random = generator(~seed);
  for (const event of [...events, 'recover 0', 'reload 0', 'exit 0', 'exit 1']) {
    trace.push(event);
    const [name, tab] = event.split(' ');
    await EVENTS[name](tabs[tab], random);
    await checkServer();
  }
  await checkHasAll(stored.suspend_data, 'in the end, the server');
  check(unsent() === '', 'the browser keeps work that the server has');
}

function start(events, seed) {
  trace = [];
  outcome = undefined;
  play(events, seed).then(() => (outcome = 'passed'), (error) => (outcome = error.stack));
}
