/** Keeps the second click of a double click on *Skip* from pressing the button that has taken its place. */

const SKIP = /^(lesson|story|challenge)-skip$|^lesson-result$/;

/** @param {EventTarget} page */
export function guardSkip(page) {
  let previous = '';
  /** @param {Event} event */
  const onClick = (event) => {
    const button = /** @type {Element} */ (event.target).closest?.('button');
    const isRepeat = /** @type {MouseEvent} */ (event).detail > 1 && SKIP.test(previous);
    previous = isRepeat ? '' : (button?.getAttribute('data-testid') ?? '');
    if (isRepeat) event.stopImmediatePropagation();
  };
  page.addEventListener('click', onClick, { capture: true });
}
