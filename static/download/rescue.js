/**
 * Downloads the loader again if its own tag has failed. This is the page's only inline script. A host that rewrites or
 * forbids inline scripts disables it, and the page still starts.
 */
import { freshAddress, retrying } from './retry.js';

const loader = document.getElementById('loader');
// A page that was opened from disk can never load it, and its placeholder says so.
if (loader instanceof HTMLScriptElement && location.protocol !== 'file:') {
  retrying(loader.src, async (isRetry) => {
    const { loading } = await import(isRetry ? freshAddress(loader.src) : loader.src);
    if (!loading) throw new SyntaxError('the loader is incomplete');
  });
}
