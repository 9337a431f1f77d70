/** The path below which the server is mounted, such as `/tickets`; '' at the root. */
export const BASE = new URL('..', import.meta.url).pathname.slice(0, -1);
