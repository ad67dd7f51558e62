/**
 * A SCORM API that writes straight to the attempt on Moodle's server. It replaces a player that is out of date or belongs
 * to an earlier login, because Moodle may refuse to load another one, or start a new attempt for it.
 *
 * Left out: the session's time, which Moodle's own API adds to the total.
 */
import { Copy, STATUS } from './copy.js';

/** @typedef {import('./commit.js').Connection} Connection */
/** @typedef {import('./moodle.js').Moodle} Moodle */
/** @typedef {(connection: Connection) => import('./gate.js').Gate} OpenGate */

/** The copy of values that have just been read. @param {Moodle} moodle @param {Record<string, string>} values @param {OpenGate} openGate */
export function directCopy(moodle, values, openGate) {
  const isClosed = ['completed', 'passed'].includes(values[STATUS]);
  /** @type {Record<string, string>} */
  const visit = { ...values, 'cmi.core.lesson_mode': isClosed ? 'review' : 'normal', 'cmi.core.credit': 'credit' };
  const connection = connect(moodle, (name) => visit[name]);
  return new Copy(connection, openGate(connection));
}

/** Lets a copy write again, with the values that it has. @param {Moodle} moodle @param {Copy} copy @param {OpenGate} openGate */
export function reconnect(moodle, copy, openGate) {
  const connection = connect(moodle, copy.reader());
  copy.reconnect(connection, openGate(connection));
}

/** @param {Moodle} moodle @param {(name: string) => unknown} initial The values before the first commit. */
function connect(moodle, initial) {
  /** @type {Record<string, string>} */
  const values = {};
  /** @type {Record<string, string>} */
  let changes = {};
  /** @type {Connection} */
  const connection = {
    navigator: { sendBeacon: (url, form) => navigator.sendBeacon(url, form) },
    API: {
      LMSInitialize: () => true,
      LMSGetValue: (name) => values[name] ?? initial(name),
      LMSSetValue(name, value) {
        values[name] = value;
        if (name !== 'cmi.core.session_time') changes[name] = value;
        return true;
      },
      LMSCommit() {
        const sent = changes;
        changes = {};
        return moodle.write(sent, (url, form) => connection.navigator.sendBeacon(url, form));
      },
      LMSFinish: () => true,
    },
  };
  return connection;
}
