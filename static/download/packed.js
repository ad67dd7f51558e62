/**
 * Reads a `.bin` file of the site, which is JSON with gzip.
 * @param {Response} response
 * @returns {Promise<any>}
 */
export const unpack = (response) => new Response(response.body?.pipeThrough(new DecompressionStream('gzip'))).json();
