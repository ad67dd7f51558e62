/**
 * Runs homework inside a course system, as a SCORM 1.2 content object. The page in a package (`package.js`) calls
 * `start` before the app loads.
 *
 * Work is stored in the course system (`session.js`). The browser keeps what that lacks (`journal.js`, `scratch.js`), and
 * never shows it to another student. Without a course system, the page is ordinary homework.
 *
 * The page stops altogether if another tab has newer work, or if it comes from the browser's history (`player.js`) and
 * cannot ask the server. In both cases it asks for a reload, and offers the answer file.
 *
 * Source: the SCORM 1.2 Run-Time Environment. Left out: interactions, objectives and a mastery score.
 */
import { drawn } from '../page.js';
import { DurableStore } from './durable.js';
import { revealFrame } from './frame.js';
import { succeeds, wasVisited } from './gate.js';
import { findMoodle } from './moodle.js';
import { announce, setState, warn } from './notices.js';
import { findPlayer, isStale } from './player.js';
import { scratchStorage } from './scratch.js';
import { maybeHandOver } from './server.js';
import { onReport, Session } from './session.js';

/** The visit, once its work is restored and if it is graded. @type {Session | undefined} */
let graded;

/** Opens the package's homework, and connects it to the course system if there is one. The app loads once this returns. */
export async function start() {
  // A hidden instance never loads the app.
  if (maybeHandOver()) await new Promise(() => {});
  const [, fragment] = JSON.parse(document.querySelector('meta[name=kraftscope-task]')?.getAttribute('content') ?? '');
  const player = findPlayer();
  if (player || !location.hash) history.replaceState(null, '', fragment);
  const store = new DurableStore();
  if (player) await store.load();
  // A visit that ended behind a shut gate has not finished its session. The API refuses to start another, but works.
  if (player && (succeeds(() => player.API.LMSInitialize('')) || wasVisited(player) || isStale(player))) {
    setState('loading');
    void connect(new Session(player, fragment, store));
  } else if (player || window.parent !== window || window.opener) {
    void drawn().then(() => announce('absent'));
  }
}

/** Gets the latest copy of the attempt. Reloading Moodle's player may start an attempt, so there only the frame reloads. */
export function reload() {
  const player = findPlayer();
  const moodle = player && findMoodle(player);
  if (moodle) location.replace(moodle.frameUrl);
  else (player ?? window).location.reload();
}

/** Tries at once to send the work that the course system lacks. */
export function send() {
  graded?.saveOnRequest();
}

/** Restores the work, and reports every change if the visit is graded. @param {Session} session */
async function connect(session) {
  const { journal, moodle, isNew } = session;
  const restore = () =>
    session.restore(journal.isAhead ? journal.unsent : [session.copy.launchData, ...journal.unsent]);
  if (journal.mayKeepWork && !session.whyUngraded) {
    const { store, prefix, attempt } = journal;
    globalThis.kraftscopeStorage = scratchStorage(store, { prefix, attempt, isNew });
  }
  if (session.isStale) session.stop('stale');
  if (!session.continues()) {
    await restore();
    return;
  }
  addEventListener('storage', () => session.ifLatest());
  journal.store.onChange = () => {
    // A database that has opened late may have work that this visit lacks.
    if (session.isOpen && journal.isOutdated()) session.stop('stale');
    graded?.showState();
  };
  if (moodle) journal.settle(session.whyUngraded === 'closed', (attempt, values) => moodle.deliver(attempt, values));
  // This cannot wait for the homework to load.
  if (!session.isClosed) session.copy.keepOpen();
  addEventListener('pagehide', () => session.finish());
  // A page that the browser kept in memory has finished its session.
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted) session.stop('stale');
  });
  const progress = await restore();
  revealFrame();
  if (!session.continues()) return;
  if (!progress.isRestored) warn('lost');
  if (session.whyUngraded) return session.showUngraded(progress);
  graded = session;
  listen(session);
  // An earlier visit may have saved the work but not its score. Work that could not be read is not replaced yet.
  if (progress.isStarted || (progress.isRestored && journal.unsent.length > 0)) session.report(progress);
  else session.save();
}

/** Saves on each change, and whenever waiting work may get through. @param {Session} session */
function listen(session) {
  onReport((report) => session.report(report));
  // Course systems that save with a synchronous request can no longer do so in `pagehide`.
  document.addEventListener('visibilitychange', () => {
    if (document.hidden) session.save();
    // The timer lets Moodle handle this event first, and stop using beacons.
    else if (session.copy.hasUnsentWork) setTimeout(() => session.save());
  });
  const catchUp = () => session.isBehind && session.save();
  session.presence.onReturn = catchUp;
  addEventListener('online', () => session.presence.isAway || catchUp());
  addEventListener('beforeunload', (event) => {
    // Until the student has used the page, a browser logs an error instead of asking.
    if (navigator.userActivation?.hasBeenActive === false) return;
    if (session.isAtRisk) event.preventDefault();
  });
}
