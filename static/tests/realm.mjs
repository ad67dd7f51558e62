/** Runs the page's modules in Node, with simulated globals and a virtual clock. */
import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { createContext, SourceTextModule } from 'node:vm';

// With this cache, each instance of a module takes longer to load than the one before.
setFlagsFromString('--no-compilation-cache');

/** Loads a new instance of the module at this path in `static`, and returns its exports. */
export async function load(path, globals) {
  const context = createContext(globals);
  const modules = new Map();
  const moduleAt = (url) => {
    if (!modules.has(url.href)) {
      modules.set(url.href, new SourceTextModule(readFileSync(url, 'utf8'), { context, identifier: url.href }));
    }
    return modules.get(url.href);
  };
  const entry = moduleAt(new URL(`../${path}`, import.meta.url));
  await entry.link((name, importer) => moduleAt(new URL(name, importer.identifier)));
  await entry.evaluate();
  return entry.namespace;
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
