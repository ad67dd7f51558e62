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
    const text = () => texts[`later/${name}`].replace(/'\.\/(\w+\.js)'/g, (_, other) => `'${place(other)}'`);
    own[name] ??= URL.createObjectURL(new Blob([text()], { type: 'text/javascript' }));
    return own[name];
  };
  // Loads a rarely needed module and calls one of its functions, such as `picture.png`.
  globalThis.kraftscopeLater = async (work, ...given) => {
    const [name, call] = work.split('.');
    return (await import(place(`${name}.js`)))[call](...given);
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

  /** The last click on the placeholder: a control, or a point in the picture. @type {Element | number[] | null} */
  let clicked = null;
  document.querySelector('.still')?.addEventListener('click', (event) => {
    const { target, clientX, clientY } = /** @type {MouseEvent & { target: HTMLElement }} */ (event);
    // A link changes the URL, which the page reads when it starts.
    const control = target.closest('a, button');
    if (!control && !target.closest('.stage')) return;
    document.querySelector('.is-pressed')?.classList.remove('is-pressed');
    control?.classList.add('is-pressed');
    clicked = control ?? (root.dataset.boot ? [clientX, clientY] : null);
  });

  /** The control of the placeholder that last had the focus. @type {Element | null} */
  let focused = null;
  document.querySelector('.still')?.addEventListener('focusin', ({ target }) => {
    focused = /** @type {Element} */ (target);
  });

  /** The page's button that replaces one of the placeholder. @param {Element | null} control */
  const successor = (control) =>
    /** @type {HTMLElement | null} */ (document.querySelector(`[data-testid=${control?.getAttribute('data-click')}]`));

  /** Repeats that click once the page has replaced the placeholder, and keeps the keyboard focus. */
  const repeatClick = async () => {
    while (document.getElementById('boot')) await new Promise(requestAnimationFrame);
    successor(focused)?.focus();
    // The scene is drawn once the stage has been measured.
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    if (clicked instanceof Element) {
      // The keyframes release a button whose click they have carried out.
      if (clicked.matches('.is-pressed')) successor(clicked)?.click();
    } else if (clicked) {
      const [clientX, clientY] = clicked;
      const click = new MouseEvent('click', { bubbles: true, clientX, clientY });
      document.elementFromPoint(clientX, clientY)?.dispatchEvent(click);
    }
  };

  /** Writes the placeholder's labels, and returns the file that has them. @param {string} file */
  const label = async (file) => {
    const json = await (await fetch(file)).text();
    const words = JSON.parse(json);
    for (const part of document.querySelectorAll('.still [data-text]')) {
      part.textContent ||= words[part.getAttribute('data-text') ?? ''];
    }
    return json;
  };

  /** Makes the first screen move. If that fails, it stays still until the page starts. @param {string} folder */
  const welcome = async (folder) => {
    const words = label(`${folder}/words-${root.lang}.json`).catch(() => undefined);
    const { Welcome } = await import(new URL(`${folder}/welcome.js`, document.baseURI).href);
    if (!document.getElementById('boot')) return;
    const player = new Welcome(root.lang);
    globalThis.kraftscopeWelcome = player;
    player.words = await words;
  };

  /** Shows how much of a response has arrived. @param {Response} response @param {number} size its decoded length */
  const showProgress = async (response, size) => {
    const bar = /** @type {HTMLProgressElement | null} */ (document.getElementById('boot-progress'));
    const reader = response.body?.getReader();
    for (let part = await reader?.read(); bar && part?.value; part = await reader?.read()) {
      bar.value += part.value.length / size;
    }
  };

  return {
    /**
     * Chooses the language and theme before any text is shown, and fetches the translations while the module loads.
     * @param {string} [keyframes] the folder of the first screen's keyframes, if this build has them
     */
    onStart(keyframes) {
      // An embedding page can set the appearance, and a link can set the language.
      const asked = new URLSearchParams(location.search);
      if (asked.has('embed') || 'embed' in root.dataset) root.dataset.embed = asked.get('controls') ?? 'transport';
      const linked = /&lang=(\w+)/.exec(location.hash)?.[1] ?? asked.get('lang');
      const wanted = (linked ?? kept('lang') ?? navigator.language).toLowerCase();
      const lang = languages.find((tag) => wanted.startsWith(tag)) ?? languages[0];
      root.lang = lang;
      root.dataset.theme = asked.get('theme') ?? kept('theme') ?? '';
      // Only a first visit without a link begins with the first screen.
      root.dataset.boot = location.hash || kept('session') || root.dataset.embed ? '' : 'welcome';
      // The single-file build bundles its texts; other builds serve them from a folder.
      const texts = globalThis.kraftscopeTexts ?? './texts';
      // In the full view, the page opens with the sandbox.
      const isWelcome = root.dataset.boot && kept('depth') !== 'full' && !asked.has('live');
      // The page reports a language file that does not load.
      if (keyframes && isWelcome) welcome(keyframes).catch(() => {});
      else if (typeof texts === 'string') label(`${texts}/i18n/${lang}.json`).catch(() => {});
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
      else repeatClick();
    },
    /**
     * The Wasm module's source. Frames on the same page share one compiled module, provided by the embedding element.
     * @param {URL} url
     * @param {number} size its length in bytes, before compression
     */
    async module(url, size) {
      const frame = /** @type {{ kraftscopeModule?: (url: string) => Promise<WebAssembly.Module> } | null} */ (
        /** @type {unknown} */ (globalThis.frameElement)
      );
      const shared = await frame?.kraftscopeModule?.(url.href).catch(() => null);
      if (shared) return shared;
      const response = await fetch(url);
      showProgress(response.clone(), size).catch(() => {});
      return response;
    },
    /** Caches a hosted page for offline use. */
    onHosted() {
      if (!root.dataset.embed) globalThis.kraftscopeLater('offline.keep');
    },
    onFailure: fail,
  };
}
