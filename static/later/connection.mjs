/** A long-lived worker that answers each request, in order, with `{ Ok }` or `{ Err }`. */
import { begin } from './worker.mjs';

/** JSON without unpaired surrogates, which the worker's parser rejects. @param {unknown} value */
export const wellFormedJson = (value) => JSON.stringify(value, (_, part) => (typeof part === 'string' ? part.replace(/\p{Surrogate}/gu, '\ufffd') : part));

export class Connection {
  /** The worker, once it is ready. @type {Promise<Worker> | null} */
  #ready = null;
  /** @type {Worker | null} */
  #worker = null;
  /** The unanswered requests, oldest first. @type {{ done: (response: any) => void, fail: (why: Error) => void }[]} */
  #waiting = [];

  /** Starts the worker unless it is running. @returns {Promise<Worker>} */
  start() {
    return this.#ready ??= new Promise((done) => {
      const worker = this.#worker = begin();
      worker.onmessage = ({ data }) => {
        if (data === '"Ready"') return done(worker);
        const response = JSON.parse(data);
        const request = this.#waiting.shift();
        if ('Err' in response) request?.fail(new Error(response.Err));
        else request?.done(response.Ok);
      };
      worker.onerror = (event) => this.stop(new Error(event.message));
    });
  }

  /** Ends the worker and rejects its requests. The next request starts another one. */
  stop(why = new Error('cancelled')) {
    this.#worker?.terminate();
    for (const { fail } of this.#waiting.splice(0)) fail(why);
    [this.#worker, this.#ready] = [null, null];
  }

  /** @param {object} request @returns {Promise<any>} */
  ask(request) {
    const message = wellFormedJson(request);
    this.start().then((worker) => worker.postMessage(message));
    return new Promise((done, fail) => { this.#waiting.push({ done, fail }); });
  }
}
