/** Defines `<kraft-scope>`. If you bundle this file, set `KraftScope.page` to the location of the page. */
import './page/kraft-scope.js';

// On a server, an empty class lets the same code set `KraftScope.page`.
const element = globalThis.customElements?.get('kraft-scope') ?? class {};
export const KraftScope = /** @type {typeof import('./index.js').KraftScope} */ (element);

const here = import.meta.url;
KraftScope.page ||= new URL('page/', here).href;
