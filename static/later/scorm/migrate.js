/** Migrates journal format 1, which had a single entry in local storage. It is read as both a claim and a draft. */
import { PACKAGE_VERSION, digest } from './keys.js';

/** How many versions of a package are searched for entries of format 1. */
const MAX_PACKAGE_VERSIONS = 20;

/**
 * Whether one of the student's entries has format 1 and belongs to this activity. Its key depends on the package's
 * version and title. If the title has changed, only the work that it continues identifies it.
 * @param {string} key @param {import('./journal.js').Entry} entry @param {import('./journal.js').Launch} launch
 */
export function isFromEarlierPackage(key, entry, { path, task, data }) {
  if (entry.format !== 1) return false;
  if (data !== '' && entry.confirmed === digest(data)) return true;
  const paths = Array.from({ length: MAX_PACKAGE_VERSIONS }, (_, age) =>
    path.replace(PACKAGE_VERSION, (_, folder, version) => `${folder}${version - age}/`),
  );
  return paths.some((earlier) => key.endsWith(`.${digest(earlier + task)}`));
}
