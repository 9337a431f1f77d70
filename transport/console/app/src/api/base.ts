/**
 * The path below which the server is mounted, such as `/tickets`; '' at the root. It is also in the names of stored sessions, sales
 * and scans, since one origin can have several servers.
 */
export const BASE = /^(.*)\/console\/[^/]+$/.exec(new URL(import.meta.url).pathname)?.[1] ?? '';
