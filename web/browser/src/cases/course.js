// A course system for the SCORM cases. The runtime `scorm-again` validates every call, and this file adds the behaviours
// of Moodle that decide whether a student gets a grade.
//
// An API has its own copy of the attempt, taken at its launch, and sends only what differs from that copy. The top window
// is the server, so this page can be opened in several frames as a student's tabs.
//
// Source: Moodle's `mod/scorm/datamodels/scorm_12.js` (`CollectData`, `StoreData`), `request.js` (`DoRequest`),
// `lib.php` (`scorm_check_mode`) and `locallib.php` (`scorm_insert_track`).
// Left out: several attempts, mastery scores and the total time.

const [STATUS, SCORE] = ['core.lesson_status', 'core.score.raw'];
/** The elements that the server stores. */
const STORED = [STATUS, 'core.lesson_location', SCORE, 'core.score.min', 'core.score.max', 'core.exit', 'suspend_data'];

/** The names of all calls, and the calls that the runtime rejected. */
const [calls, errors] = [[], []];
/** The student's attempt on the server, by element. */
var stored = {};
/** The number of requests that the server accepts before it fails. */
var accepts = Infinity;
/** Requests end in a network error, although the browser believes that it is online. */
var isCut = false;
/** The student who entered last. */
var visitor;
/** The package's page is closing, so the browser forbids synchronous requests. */
let isClosing = false;
/** The beacons on their way, and the number of all beacons so far. */
const beacons = [];
let beaconCount = 0;
/** The tab gets no storage events, as if the browser had frozen it. */
var missesEvents = false;
/** The setting *Force completed*. */
let forceCompleted = false;
/** The package's window, and the runtime of its latest session. */
var page, runtime;

const read = (name) => name.split('.').reduce((value, key) => value[key], runtime.renderCMIToJSONObject().cmi);

function store(changes) {
  if (top !== window) return top.store(changes);
  if (accepts <= 0) return false;
  accepts -= 1;
  Object.assign(stored, changes);
  if (forceCompleted && SCORE in stored && stored[STATUS] === 'incomplete') stored[STATUS] = 'completed';
  return true;
}

const isConnected = () => navigator.onLine && !top.isCut;

/** Beacons that are sent together arrive in the worst order: the first one last. */
function deliverBeacons() {
  for (const changes of beacons.splice(0).reverse()) store(changes);
}

navigator.sendBeacon = (_url, data) => {
  beaconCount += 1;
  if (isConnected() && top.accepts > 0) beacons.push(JSON.parse(data));
  setTimeout(deliverBeacons);
  return true;
};

/** If a synchronous request is not possible, a beacon takes its place and counts as a success. */
function request(changes) {
  if (isConnected() && !document.hidden && !isClosing) return store(changes);
  return navigator.sendBeacon('datamodel.php', JSON.stringify(changes));
}

/** Opens the package with *Enter*, *Preview* or the browser's *Back*. A completed attempt can only be reviewed. */
function launch(student, button = 'Enter') {
  visitor = student;
  // In Moodle, each launch loads a new page.
  const loadTime = Date.now();
  performance.now = () => Date.now() - loadTime;
  performance.getEntriesByType = () => [{ type: button === 'Back' ? 'back_forward' : 'navigate' }];
  const mode = button === 'Preview' ? 'browse' : top.stored[STATUS] === 'completed' ? 'review' : 'normal';
  // A value counts as sent before its request, so a failed one is not repeated. This outlives a reload of the frame.
  const sent = { ...Object.fromEntries(STORED.map((name) => [name, ''])), ...top.stored };
  // The runtime has defaults that Moodle does not have, so other elements count only once they are set.
  const written = new Set([`cmi.${STATUS}`]);
  const send = (isLast) => {
    const values = Object.fromEntries(STORED.filter((name) => written.has(`cmi.${name}`)).map((name) => [name, read(name)]));
    if (isLast && values[STATUS] === 'not attempted') values[STATUS] = 'completed';
    const changes = Object.fromEntries(Object.entries(values).filter(([name, value]) => value !== sent[name]));
    Object.assign(sent, changes);
    return request(changes);
  };
  const initialize = () => {
    page.addEventListener('storage', (event) => missesEvents && event.stopImmediatePropagation());
    runtime = new Scorm12API({ logLevel: 5 });
    const core = { ...student, lesson_mode: mode, credit: mode === 'normal' ? 'credit' : 'no-credit', score: {} };
    const cmi = { core };
    for (const [name, value] of Object.entries(sent).filter(([, value]) => value !== '')) {
      const path = name.split('.');
      path.slice(0, -1).reduce((owner, key) => owner[key], cmi)[path.at(-1)] = value;
    }
    runtime.loadFromJSON({ cmi });
  };
  window.API = Object.fromEntries(['Initialize', 'GetValue', 'SetValue', 'Commit', 'Finish'].map((name) => [`LMS${name}`, (...given) => {
    calls.push(name);
    if (name === 'Initialize') initialize();
    if (name === 'SetValue') written.add(given[0]);
    const isStored = !['Commit', 'Finish'].includes(name) || send(name === 'Finish');
    const result = runtime[`LMS${name}`](...given);
    if (runtime.LMSGetLastError() !== '0') errors.push(`${name} ${given}: ${runtime.LMSGetLastError()}`);
    return isStored ? result : 'false';
  }]));
  const frame = Object.assign(document.createElement('iframe'), { src: 'index.html' });
  page = document.body.appendChild(frame).contentWindow;
}

/** Gives the package's frame the address by which it recognises Moodle. */
function poseAsMoodle() {
  window.M = { cfg: { sesskey: 'aCwBRdy09Q', userId: 3 } };
  Object.defineProperty(page.frameElement, 'src', { value: `${origin}/mod/scorm/loadSCO.php?a=1&scoid=2&attempt=1` });
}

/** The forms that the package has posted since `watchForms`. */
const forms = [];

function watchForms() {
  const { send } = page.XMLHttpRequest.prototype;
  page.XMLHttpRequest.prototype.send = function (form) {
    if (form) forms.push(form);
    send.call(this, form);
  };
}

/** Closes the package as soon as it has started its session, which is long before it has loaded. */
function leaveWhileLoading() {
  const { LMSInitialize } = API;
  API.LMSInitialize = (argument) => {
    setTimeout(leave);
    return LMSInitialize(argument);
  };
}

function closeFrame() {
  isClosing = true;
  page.frameElement.remove();
  isClosing = false;
}

function leave() {
  closeFrame();
  deliverBeacons();
}

/** Moves the package's wall clock forward without any event, as sleep does. */
function sleep() {
  const now = page.Date.now;
  page.Date.now = () => now() + 120_000;
}

/** Whether an element of the package is wholly on the screen, below the navigation bar. */
function isInView(id) {
  const frame = page.frameElement.getBoundingClientRect();
  const { top, bottom } = find(id).getBoundingClientRect();
  const bar = document.querySelector('nav').offsetHeight;
  return isShown(id) && frame.top + top >= bar && frame.top + bottom <= Math.min(innerHeight, frame.bottom);
}

const find = (id) => page.document.querySelector(`[data-testid=${id}]`);
const isShown = (id) => Boolean(find(id)?.checkVisibility({ visibilityProperty: true }));
const enter = (id, value) => Object.assign(find(id), { value }).dispatchEvent(new Event('input', { bubbles: true }));

// The package has loaded this page in a hidden frame, to read the attempt again.
if (frameElement?.hidden && isConnected() && top.accepts > 0) launch(parent.parent.visitor);
