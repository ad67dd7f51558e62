/** Defines `<kraft-scope>`. If you bundle this file, set `KraftScope.page` to the location of the page. */
import './page/kraft-scope.js';

export const KraftScope = /** @type {typeof import('./index.js').KraftScope} */ (customElements.get('kraft-scope'));

const here = import.meta.url;
KraftScope.page ||= new URL('page/', here).href;
