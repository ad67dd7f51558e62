/** Fits a course system's frame into its window. Moodle's frame ends below the edge of a laptop's screen. */

/** The room for a course system's fixed navigation bar. */
const NAVIGATION_BAR_PX = 64;
/** In a lower frame, `zoom.css` lets the page scroll instead of fitting it. */
const MIN_FRAME_HEIGHT_PX = 520;

/** Shortens the frame and scrolls to it if its end, which has the playback controls, is out of view. */
export function revealFrame() {
  const frame = /** @type {HTMLElement | null} */ (window.frameElement);
  if (!frame || Math.floor(frame.getBoundingClientRect().bottom) <= parent.innerHeight) return;
  const borders = frame.offsetHeight - frame.clientHeight;
  frame.style.maxHeight = `max(${MIN_FRAME_HEIGHT_PX + borders}px, 100dvh - ${NAVIGATION_BAR_PX}px)`;
  frame.scrollIntoView({ block: 'end', behavior: 'instant' });
}
