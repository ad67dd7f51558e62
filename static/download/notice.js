/**
 * The notice about a failed download. It has its own texts and style, because the module, the language file or the
 * style sheet may be what is missing.
 */

/** @type {Record<string, Record<string, string>>} */
const TEXTS = {
  en: {
    network: 'A file could not be loaded. Check your connection.',
    missing: 'A file is missing from the server. If the site was updated, reload the page.',
    server: 'The server returned an error for a file.',
    damaged: 'A file arrived incomplete or altered. The site may be updating, or the network may need a sign-in.',
    retrying: ' Retrying automatically…',
    retry: 'Try now',
    close: 'Close',
  },
  zh: {
    network: '文件加载失败，请检查网络连接。',
    missing: '服务器上找不到所需的文件。如果网站刚更新过，请刷新页面。',
    server: '加载文件时服务器出错。',
    damaged: '收到的文件不完整或被改动，可能是网站正在更新，或当前网络需要登录。',
    retrying: '正在自动重试……',
    retry: '立即重试',
    close: '关闭',
  },
  pt: {
    network: 'Não foi possível carregar um arquivo. Verifique sua conexão.',
    missing: 'Falta um arquivo no servidor. Se o site foi atualizado, recarregue a página.',
    server: 'O servidor retornou um erro para um arquivo.',
    damaged: 'Um arquivo chegou incompleto ou alterado. O site pode estar em atualização, ou a rede pode exigir login.',
    retrying: ' Tentando de novo…',
    retry: 'Tentar agora',
    close: 'Fechar',
  },
};

const STYLE = `position: fixed; z-index: 100; inset: 60px 12px auto; max-width: 600px; margin: auto; padding: 10px 14px;
  display: flex; flex-wrap: wrap; align-items: center; gap: 8px; border: 1px solid; border-radius: 10px;
  font: 14px/1.4 var(--font, sans-serif); color: var(--warn, CanvasText); background: var(--warn-bg, Canvas)`;

/** @typedef {{ url: string, problem: string, status?: number }} Failure */

/** @type {HTMLElement | undefined} */
let notice;
/** The text of the last notice. It is not shown or read out again for every attempt. */
let lastText = '';

/** @param {string} tag @param {object} properties */
const element = (tag, properties) => Object.assign(document.createElement(tag), properties);

/** @param {Failure} failure @param {() => void} retry */
export function showNotice({ url, problem, status }, retry) {
  const { dataset, lang } = document.documentElement;
  // A page without its loader has not chosen a language.
  const isUndecided = dataset.boot === undefined && document.getElementById('boot');
  const texts = TEXTS[(isUndecided ? navigator.language : lang).slice(0, 2)] ?? TEXTS.en;
  const file = new URL(url, document.baseURI).href.replace(new URL('.', document.baseURI).href, '');
  const detail = file.replace(/-[0-9a-f]{16}/, '') + (status ? ` (HTTP ${status})` : '');
  const message = texts[problem] + texts.retrying;
  if (message + detail === lastText) return;
  hideNotice();
  lastText = message + detail;
  const words = element('div', { textContent: message, style: 'flex: 1 1 300px; overflow-wrap: anywhere' });
  words.append(element('small', { textContent: detail, style: 'display: block' }));
  notice = element('div', { id: 'download-failed', role: 'alert', style: STYLE });
  notice.append(
    words,
    element('button', { className: 'button', textContent: texts.retry, onclick: retry }),
    element('button', { className: 'button', textContent: texts.close, onclick: () => notice?.remove() }),
  );
  // The page replaces everything in the body when it starts.
  document.body.before(notice);
}

export function hideNotice() {
  notice?.remove();
  lastText = '';
}
