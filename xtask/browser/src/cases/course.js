// A course system for the SCORM cases. The runtime `scorm-again` validates every call, and this file adds the behaviours
// of Moodle that decide whether a student gets a grade.
//
// Source: Moodle's `mod/scorm/datamodels/scorm_12.js` (`CollectData`, `StoreData`), `lib.php` (`scorm_check_mode`) and
// `locallib.php` (`scorm_insert_track`). Left out: several attempts, mastery scores and the total time.

const [STATUS, SCORE] = ['core.lesson_status', 'core.score.raw'];
/** The elements that the server stores. */
const STORED = [STATUS, 'core.lesson_location', SCORE, 'core.score.min', 'core.score.max', 'core.exit', 'suspend_data'];

/** The names of all calls, and the calls that the runtime rejected. */
const [calls, errors] = [[], []];
/** The student's attempt on the server, by element. */
let stored = {};
/** The number of requests that the server accepts before it fails. */
let accepts = Infinity;
/** The setting *Force completed*. */
let forceCompleted = false;
/** The package's window, and the runtime of its latest session. */
let page, runtime;

const read = (name) => name.split('.').reduce((value, key) => value[key], runtime.renderCMIToJSONObject().cmi);

function store(changes) {
  if (accepts <= 0) return false;
  accepts -= 1;
  Object.assign(stored, changes);
  if (forceCompleted && SCORE in stored && stored[STATUS] === 'incomplete') stored[STATUS] = 'completed';
  return true;
}

/** Opens the package with *Enter* or *Preview*. A completed attempt can only be reviewed. */
function launch(student, button = 'Enter') {
  const mode = button === 'Preview' ? 'browse' : stored[STATUS] === 'completed' ? 'review' : 'normal';
  // A value counts as sent before its request, so a failed one is not repeated. This outlives a reload of the frame.
  const sent = { ...Object.fromEntries(STORED.map((name) => [name, ''])), ...stored };
  // The runtime has defaults that Moodle does not have, so other elements count only once they are set.
  const written = new Set([`cmi.${STATUS}`]);
  const send = (isLast) => {
    const values = Object.fromEntries(STORED.filter((name) => written.has(`cmi.${name}`)).map((name) => [name, read(name)]));
    if (isLast && values[STATUS] === 'not attempted') values[STATUS] = 'completed';
    const changes = Object.fromEntries(Object.entries(values).filter(([name, value]) => value !== sent[name]));
    Object.assign(sent, changes);
    return store(changes);
  };
  const initialize = () => {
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
  frame.style.cssText = 'position: fixed; inset: 0; width: 100%; height: 100%; border: 0';
  page = document.body.appendChild(frame).contentWindow;
}

/** Closes the package as soon as it has started its session, which is long before it has loaded. */
function leaveWhileLoading() {
  const { LMSInitialize } = API;
  API.LMSInitialize = (argument) => {
    setTimeout(leave);
    return LMSInitialize(argument);
  };
}

const leave = () => document.querySelector('iframe').remove();
const find = (id) => page.document.querySelector(`[data-testid=${id}]`);
const isShown = (id) => Boolean(find(id)?.checkVisibility({ visibilityProperty: true }));
const enter = (id, value) => Object.assign(find(id), { value }).dispatchEvent(new Event('input', { bubbles: true }));
