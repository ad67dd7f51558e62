/** Shared export helpers: reading the selected options and saving a file. */

/**
 * What the page passes to a module: its title, language and translations.
 * @typedef {{ title: string, lang: string, say: (key: string) => string, close: () => void }} Page
 */

/**
 * Closes the export dialog and returns the selected options, which are empty if it was not open.
 * @param {Page} page @returns {Record<string, string>}
 */
export function begin(page) {
  const form = document.querySelector('form[data-testid=take-choices]');
  const chosen = form instanceof HTMLFormElement ? [...new FormData(form)] : [];
  page.close();
  return Object.fromEntries(chosen.map(([name, value]) => [name, String(value)]));
}

/** Loads a text asset from the server or from the single-file bundle. @param {string} name */
export async function text(name) {
  const texts = globalThis.kraftscopeTexts ?? './texts';
  return typeof texts === 'string' ? (await fetch(new URL(`${texts}/${name}`, document.baseURI))).text() : texts[name];
}

/** Saves a file; returns its name. @param {string} name @param {Blob} content */
export function save(name, content) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(content);
  link.download = name;
  link.click();
  // Some browsers read the blob only after this function returns.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
  return name;
}

/** Saves a text under a name, both supplied by the page. @param {{ given: string[] }} page */
export const file = ({ given: [name, content] }) => save(name, new Blob([content], { type: 'text/plain' }));

/** A draft that survives a reload of this tab. @param {'setting' | 'editing' | 'grading' | 'teaching'} name */
export function draft(name) {
  const key = `kraftscope.${name}`;
  /** @param {() => string | null | void} work */
  const attempt = (work) => {
    try {
      return work() ?? null;
    } catch {
      // Unavailable storage is reported elsewhere.
      return null;
    }
  };
  return {
    read: () => attempt(() => sessionStorage.getItem(key)),
    /** @param {string} text */
    keep: (text) => { attempt(() => sessionStorage.setItem(key, text)); },
    drop: () => { attempt(() => sessionStorage.removeItem(key)); },
  };
}
