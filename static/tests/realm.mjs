/**
 * Runs the page's modules in Node, with simulated globals and a virtual clock.
 *
 * A module becomes a function whose parameters are those globals. Node never frees a `vm.SourceTextModule`, so the
 * thousands of pages in a long sweep would exhaust its heap. Imports and exports have the forms that
 * `xtask/src/page/linker.rs` allows.
 */
import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { compileFunction } from 'node:vm';

const IMPORT = /^import (\{[^}]*\}) from ('.*');/gm;
const EXPORT = /^export ((?:async )?(?:function|class|const) (\w+))/gm;
/** By the module's address and the names of the globals. */
const compiled = new Map();

function compile(url, parameters) {
  const source = readFileSync(url, 'utf8');
  const exports = [...source.matchAll(EXPORT)].map(([, , name]) => name);
  const body = source
    .replace(IMPORT, (_, names, path) => `const ${names.replaceAll(' as ', ': ')} = require(${path});`)
    .replace(EXPORT, '$1');
  return compileFunction(`'use strict'; ${body}\nreturn { ${exports} };`, parameters, { filename: url.href });
}

/** Loads a new instance of the module at this path in `static`, and returns its exports. */
export async function load(path, globals) {
  const parameters = ['require', 'globalThis', ...Object.keys(globals)];
  const instances = new Map();
  const instanceAt = (url) => {
    const key = `${url} ${parameters}`;
    if (!compiled.has(key)) compiled.set(key, compile(url, parameters));
    const require = (name) => instanceAt(new URL(name, url));
    if (!instances.has(key)) instances.set(key, compiled.get(key)(require, globals, ...Object.values(globals)));
    return instances.get(key);
  };
  return instanceAt(new URL(`../${path}`, import.meta.url));
}

export class Clock {
  /** Milliseconds since 1970. */
  now = 1_800_000_000_000;
  #timers = new Set();

  setTimeout = (work, ms = 0) => {
    const timer = { work, due: this.now + ms };
    this.#timers.add(timer);
    return timer;
  };

  clearTimeout = (timer) => this.#timers.delete(timer);

  /** Lets time pass, and runs the timers that become due. */
  async advance(ms) {
    const end = this.now + ms;
    for (;;) {
      await setImmediate();
      const [next] = [...this.#timers].sort((a, b) => a.due - b.due);
      if (!next || next.due > end) break;
      this.#timers.delete(next);
      this.now = next.due;
      next.work();
    }
    this.now = end;
  }
}
