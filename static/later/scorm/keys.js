/** What the keys of the journal's entries are made of. */

/** The number in Moodle's path that grows when a package is replaced (`scorm_get_sco_and_launch_url`). */
export const PACKAGE_VERSION = /(\/mod_scorm\/\w+\/)(\d+)\//;

/** The 64-bit FNV-1a hash. `crypto.subtle` is asynchronous, and missing on plain HTTP. @param {string} text */
export function digest(text) {
  const bytes = new TextEncoder().encode(text.trim());
  const hash = bytes.reduce(
    (sum, byte) => BigInt.asUintN(64, (sum ^ BigInt(byte)) * 0x100000001b3n),
    0xcbf29ce484222325n,
  );
  return hash.toString(16);
}
