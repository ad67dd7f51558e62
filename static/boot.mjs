/**
 * Loading callbacks in the format of Trunk's `data-initializer`, which `cargo xtask` also uses.
 * The app replaces the whole body once it starts, so there is nothing to clean up.
 */
export default function initializer() {
  const oldBrowser = typeof WebAssembly === 'undefined' || typeof WebAssembly.instantiateStreaming === 'undefined';
  const root = document.documentElement;
  /** The supported languages; the first is the fallback. */
  const languages = ['en', 'zh', 'pt'];

  /** The value stored under this name, if storage is available. @param {string} name */
  const kept = (name) => {
    try {
      return localStorage.getItem(`kraftscope.${name}`);
    } catch {
      return null;
    }
  };

  /** Reports in every language that the page cannot start, and why. @param {unknown} error */
  const fail = (error) => {
    console.error('kraftscope could not start:', error);
    document.getElementById('boot-wait')?.remove();
    const boot = document.getElementById('boot') ?? document.body;
    const say = (/** @type {string} */ lang, /** @type {string} */ text) => {
      const line = document.createElement('p');
      line.lang = lang;
      line.textContent = text;
      boot.append(line);
    };
    say(
      'en',
      oldBrowser
        ? 'kraftscope could not start: this browser does not support WebAssembly. Please use a newer browser.'
        : 'kraftscope could not start. Try reloading the page. The error was:',
    );
    say(
      'zh',
      oldBrowser
        ? 'kraftscope 无法启动：此浏览器不支持 WebAssembly，请使用较新的浏览器。'
        : 'kraftscope 无法启动。可以尝试重新加载；如果仍然失败，原因如下：',
    );
    const detail = document.createElement('pre');
    detail.className = 'boot-error';
    detail.textContent = String(error);
    boot.append(detail);
    boot.setAttribute('role', 'alert');
  };

  /** URLs of the modules bundled in the single-file build. @type {Record<string, string>} */
  const own = {};
  /** The URL of a module in `later`. @param {string} name @returns {string} */
  const place = (name) => {
    const texts = globalThis.kraftscopeTexts ?? './texts';
    if (typeof texts === 'string') return new URL(`${texts}/later/${name}`, document.baseURI).href;
    const text = () => texts[`later/${name}`].replace(/'\.\/(\w+\.mjs)'/g, (_, other) => `'${place(other)}'`);
    own[name] ??= URL.createObjectURL(new Blob([text()], { type: 'text/javascript' }));
    return own[name];
  };
  // Loads a rarely needed module and calls one of its functions, such as `picture.png`.
  globalThis.kraftscopeLater = async (work, ...given) => {
    const [name, call] = work.split('.');
    return (await import(place(`${name}.mjs`)))[call](...given);
  };

  // Open dropped files like files from the picker, and stop the browser from navigating to them.
  for (const moment of ['dragover', 'drop']) {
    addEventListener(moment, (event) => {
      const { items, types } = /** @type {DragEvent} */ (event).dataTransfer ?? {};
      if (event.defaultPrevented || !items || !types?.includes('Files')) return;
      event.preventDefault();
      if (moment === 'dragover') return globalThis.kraftscopeHost?.tell('dragging');
      const folder = (/** @type {DataTransferItem} */ item) =>
        [item.webkitGetAsEntry()].find((entry) => entry?.isDirectory);
      globalThis.kraftscope?.open([...items].map((item) => folder(item) ?? item.getAsFile()).filter(Boolean));
    });
  }

  // The output of Kafka's tools, or a scenario, can be pasted anywhere.
  addEventListener('paste', (event) => {
    const text = event.clipboardData?.getData('text') ?? '';
    const isTyped = /** @type {Element} */ (event.target).closest?.('input, textarea, select');
    if (!isTyped && text.trim().includes('\n')) globalThis.kraftscope?.open([new File([text], '')]);
  });

  return {
    /** Chooses the language and theme before any text is shown, and preloads the translations while the module loads. */
    onStart() {
      // An embedding page can set the appearance, and a link can set the language.
      const asked = new URLSearchParams(location.search);
      if (asked.has('embed') || 'embed' in root.dataset) root.dataset.embed = asked.get('controls') ?? 'transport';
      const linked = /&lang=(\w+)/.exec(location.hash)?.[1] ?? asked.get('lang');
      const wanted = (linked ?? kept('lang') ?? navigator.language).toLowerCase();
      const lang = languages.find((tag) => wanted.startsWith(tag)) ?? languages[0];
      root.lang = lang;
      root.dataset.theme = asked.get('theme') ?? kept('theme') ?? '';
      root.dataset.boot = '';
      // The single-file build bundles its texts; other builds serve them from a folder.
      const texts = globalThis.kraftscopeTexts ?? './texts';
      if (typeof texts === 'string') {
        const words = document.createElement('link');
        Object.assign(words, { rel: 'preload', as: 'fetch', crossOrigin: '', href: `${texts}/i18n/${lang}.json` });
        document.head.append(words);
      }
      globalThis.kraftscopeFailed = fail;
    },
    onProgress() {},
    onComplete() {},
    onSuccess() {
      // Once the user has picked an option, Firefox ignores changes to the `selected` attribute.
      new MutationObserver((marked) => {
        for (const { target } of marked) {
          if (target instanceof HTMLOptionElement && target.hasAttribute('selected')) target.selected = true;
        }
      }).observe(document, { subtree: true, attributeFilter: ['selected'] });
      if (root.dataset.embed) globalThis.kraftscopeLater('embed.live');
    },
    /**
     * The Wasm module's source. Frames on the same page share one compiled module, provided by the embedding element.
     * @param {URL} url
     */
    async module(url) {
      const frame = /** @type {{ kraftscopeModule?: (url: string) => Promise<WebAssembly.Module> } | null} */ (
        /** @type {unknown} */ (globalThis.frameElement)
      );
      try {
        return (await frame?.kraftscopeModule?.(url.href)) ?? url;
      } catch {
        return url;
      }
    },
    /** Caches a hosted page for offline use. */
    onHosted() {
      if (!root.dataset.embed) globalThis.kraftscopeLater('offline.keep');
    },
    onFailure: fail,
  };
}
