/** Access to the page for lazily loaded modules. */

/** The page's handle, `window.kraftscope`. */
export const page = () => /** @type {any} */ (globalThis).kraftscope;

/** Waits for the first frame. */
export async function drawn() {
  while (!page()?.ready) await new Promise((next) => requestAnimationFrame(next));
}
