/**
 * The loader: it chooses the language, downloads what the page starts with, and runs the placeholder until then.
 * The app replaces the whole body once it starts, so there is nothing to clean up.
 */
import { guardSkip } from './double-click.js';
import { fetchText, withTimeout } from './download/attempt.js';
import { discard, script, singleFile, style, text, wasm } from './download/files.js';
import { retrying } from './download/retry.js';
import { announce, handOver, show } from './prerendered.js';

/** What the page and the modules in `later` download with, so that they share one notice. */
export const downloads = { discard, fetchText, retrying, singleFile, text, wasm, withTimeout };

/**
 * The files of a build that is a folder.
 * @typedef {object} Build
 * @property {string} bindings
 * @property {string} module
 * @property {number} size the module's length in bytes, before compression
 * @property {string} sheet the style sheet
 * @property {string | null} keyframes the folder of the first screen's keyframes
 * @property {string | null} prerendered the folder of the prerendered links
 * @property {boolean} isHosted whether it has a service worker
 */

/** The language files load only once the page can start, so its failures are worded here. */
const FAILED = {
  en: 'kraftscope could not start. Try reloading the page. The error is shown below.',
  zh: 'kraftscope 无法启动。可以尝试重新加载；错误信息见下方。',
  pt: 'Não foi possível iniciar o kraftscope. Tente recarregar a página. O erro aparece abaixo.',
};
const NO_WEBASSEMBLY = {
  en:
    'kraftscope could not start: WebAssembly is turned off, or this browser is too old. On an iPhone, iPad or Mac, ' +
    "Lockdown Mode turns it off. You can exclude this site from that mode in Safari's website settings.",
  zh:
    'kraftscope 无法启动：WebAssembly 已被禁用，或浏览器版本过旧。iPhone、iPad 和 Mac 的“锁定模式”会禁用它；' +
    '你可以在 Safari 的“网站设置”中为此网站关闭锁定模式。',
  pt:
    'Não foi possível iniciar o kraftscope: o WebAssembly está desativado ou este navegador é muito antigo. No iPhone, ' +
    'iPad ou Mac, o Modo de Isolamento o desativa. Você pode excluir este site desse modo nos ajustes de site do Safari.',
};

export function initializer() {
  globalThis.kraftscopeDownloads = downloads;
  const lacksWebAssembly = !globalThis.WebAssembly?.instantiateStreaming;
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
    for (const [lang, text] of Object.entries(lacksWebAssembly ? NO_WEBASSEMBLY : FAILED)) {
      const line = document.createElement('p');
      line.lang = lang;
      line.textContent = text;
      boot.append(line);
    }
    const detail = document.createElement('pre');
    detail.className = 'boot-error';
    detail.textContent = String(error);
    boot.append(detail);
    boot.setAttribute('role', 'alert');
  };

  /** Whether Moodle serves the page, as a file in a course. */
  const isInMoodle = /pluginfile\.php/.test(location.pathname);

  /** An embedding page can set the appearance, and a link can set the language. */
  const chooseAppearance = () => {
    const asked = new URLSearchParams(location.search);
    const linked = /&lang=(\w+)/.exec(location.hash)?.[1] ?? asked.get('lang');
    const wanted = (linked ?? kept('lang') ?? navigator.language).toLowerCase();
    root.lang = languages.find((tag) => wanted.startsWith(tag)) ?? languages[0];
    root.dataset.theme = asked.get('theme') ?? kept('theme') ?? '';
  };

  const absolute = (/** @type {string} */ file) => new URL(file, document.baseURI).href;

  /** URLs of the modules bundled in the single-file build. @type {Record<string, string>} */
  const own = {};
  /** Imports a module in `later`. @param {string} name */
  const importLater = (name) => {
    const texts = globalThis.kraftscopeTexts;
    if (typeof texts === 'string') return script(absolute(`${texts}/later/${name}`));
    own[name] ??= URL.createObjectURL(new Blob([texts[`later/${name}`]], { type: 'text/javascript' }));
    return import(own[name]);
  };
  // Loads a rarely needed module and calls one of its functions, such as `picture.png`.
  globalThis.kraftscopeLater = async (work, ...given) => {
    const [name, call] = work.split('.');
    return (await importLater(`${name}.js`))[call](...given);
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
    const pasted = event.clipboardData?.getData('text') ?? '';
    const isTyped = /** @type {Element} */ (event.target).closest?.('input, textarea, select');
    if (!isTyped && pasted.trim().includes('\n')) globalThis.kraftscope?.open([new File([pasted], '')]);
  });

  guardSkip(window);

  /** The last click on the placeholder: a control, or a point in the picture. @type {Element | number[] | null} */
  let clicked = null;
  document.getElementById('boot')?.addEventListener('click', (event) => {
    const { clientX, clientY } = event;
    const target = /** @type {HTMLElement} */ (event.target);
    // An option's letter in the picture stands for its button, because the running picture may not show it yet.
    const answers = document.querySelectorAll('#boot button.answer');
    const option = target.dataset.option && answers[Number(target.dataset.option)];
    // A link changes the URL, which the page reads when it starts.
    const control = option || target.closest('a, button');
    if (!control && !target.closest('.stage')) return;
    document.querySelector('.is-pressed')?.classList.remove('is-pressed');
    control?.classList.add('is-pressed');
    clicked = control ?? (root.dataset.boot || target.closest('.prerendered') ? [clientX, clientY] : null);
  });

  /** The control of the placeholder that last had the focus. @type {Element | null} */
  let focused = null;
  document.getElementById('boot')?.addEventListener('focusin', ({ target }) => {
    focused = /** @type {Element} */ (target);
  });

  /** The page's button that replaces one of the placeholder. @param {Element | null} control */
  const successor = (control) =>
    /** @type {HTMLElement | null} */ (document.querySelector(`[data-testid=${control?.getAttribute('data-click')}]`));

  /** Repeats that click once the page has replaced the placeholder, and keeps the keyboard focus. */
  const repeatClick = async () => {
    while (document.getElementById('boot')) await new Promise(requestAnimationFrame);
    successor(focused)?.focus({ preventScroll: true });
    // The scene is drawn once the stage has been measured, and a screen scrolls to its top after its first render.
    for (let frame = 0; frame < 3; frame++) {
      handOver();
      await new Promise(requestAnimationFrame);
    }
    handOver();
    if (clicked instanceof Element) {
      // The keyframes release a button whose click they have carried out.
      if (clicked.matches('button.is-pressed')) successor(clicked)?.click();
    } else if (clicked) {
      const [clientX, clientY] = clicked;
      // Without a click count, the page would take it for a screen reader's click, which has no position.
      const click = new MouseEvent('click', { bubbles: true, detail: 1, clientX, clientY });
      document.elementFromPoint(clientX, clientY)?.dispatchEvent(click);
    }
  };

  /** Writes the placeholder's labels, and returns the file that has them. @param {string} json */
  const label = (json) => {
    const words = JSON.parse(json);
    for (const part of document.querySelectorAll('.still [data-text]')) {
      part.textContent ||= words[part.getAttribute('data-text') ?? ''] ?? '';
    }
    return json;
  };

  /** Makes the first screen move. If that fails, it stays still until the page starts. @param {string} folder */
  const welcome = async (folder) => {
    const words = fetchText(`${folder}/words-${root.lang}.json`, false)
      .then(label)
      .catch(() => undefined);
    const { Welcome } = await import(absolute(`${folder}/welcome.js`));
    if (!document.getElementById('boot')) return;
    const player = new Welcome(root.lang);
    globalThis.kraftscopeWelcome = player;
    player.words = await words;
  };

  /** Shows what this link opens, and any that the reader follows while waiting. @param {string} folder */
  const preview = (folder) => {
    const update = () => {
      if (!document.getElementById('boot')) return;
      announce();
      fetchText(`${folder}/words.json`, false).then(label, () => {});
      show(folder, kept('progress') ?? '');
    };
    addEventListener('hashchange', update);
    if (location.hash) update();
  };

  /**
   * The Wasm module. Frames on the same page share one compiled module, provided by the embedding element.
   * @param {Build} build
   */
  const loadModule = async ({ module, size }) => {
    const frame = /** @type {{ kraftscopeModule?: (url: string) => Promise<WebAssembly.Module> } | null} */ (
      /** @type {unknown} */ (globalThis.frameElement)
    );
    const shared = await frame?.kraftscopeModule?.(absolute(module)).catch(() => null);
    const bar = document.getElementById('boot-progress');
    return shared ?? wasm(module, size, (bytes) => bar?.setAttribute('value', String(bytes / size)));
  };

  return {
    /**
     * Chooses the language and theme before any text is shown, and fetches the translations while the module loads.
     * @param {Partial<Build>} [build]
     */
    onStart({ keyframes, prerendered } = {}) {
      const asked = new URLSearchParams(location.search);
      // Moodle adds `embed=1` to any file that it shows in a frame.
      if (isInMoodle && asked.get('embed') === '1' && !location.pathname.endsWith('/embed.html')) {
        delete root.dataset.embed;
      } else if (asked.has('embed') || 'embed' in root.dataset) {
        root.dataset.embed = asked.get('controls') ?? 'transport';
      }
      chooseAppearance();
      const { lang } = root;
      // Only a first visit without a link begins with the first screen.
      root.dataset.boot = location.hash || kept('frames') || kept('session') || root.dataset.embed ? '' : 'welcome';
      // The single-file build bundles its texts; other builds serve them from a folder.
      const texts = globalThis.kraftscopeTexts;
      // In the full view, the page opens with the sandbox.
      const isWelcome = root.dataset.boot && kept('depth') !== 'full' && !asked.has('live');
      if (keyframes && isWelcome) welcome(keyframes).catch(() => {});
      else if (typeof texts === 'string') text(`${texts}/i18n/${lang}.json`).then(label);
      if (prerendered && !root.dataset.embed) preview(`${prerendered}/${lang}`);
      globalThis.kraftscopeFailed = fail;
    },
    /** Puts back what Moodle has erased at a login. The page must not start before this has finished. */
    async restoreStorage() {
      if (!isInMoodle || root.dataset.embed || root.dataset.lms) return;
      await globalThis.kraftscopeLater('mirror.start');
      chooseAppearance();
    },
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
    /** Downloads and starts the page. @param {Build} build */
    async load(build) {
      this.onStart(build);
      try {
        if (lacksWebAssembly) throw new Error('WebAssembly is not available');
        const [bindings, module] = await Promise.all([
          script(absolute(build.bindings)),
          loadModule(build),
          style(build.sheet),
          this.restoreStorage(),
        ]);
        await bindings.default({ module_or_path: module });
        this.onSuccess();
        const loader = /boot-\w+\.js/.exec(import.meta.url)?.[0];
        if (build.isHosted && !root.dataset.embed) globalThis.kraftscopeLater('offline.keep', loader);
      } catch (error) {
        fail(error);
      }
    },
    onFailure: fail,
  };
}
