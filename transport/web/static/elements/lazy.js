/** The bundles that are loaded on demand. Their paths are literal, so that bundlers find them. */

/**
 * During an upgrade, an old node may lack the file. Browsers remember a failed import, so each retry has its own URL.
 *
 * @template T @param {Promise<T>} first @param {(() => Promise<any>)[]} retries @returns {Promise<T>}
 */
function retried(first, ...retries) {
  return retries.reduce((loaded, retry, n) => loaded.catch(() => new Promise((resolve) => setTimeout(resolve, n * 1000)).then(retry)), first);
}

// @ts-expect-error TypeScript cannot resolve a path with a query
export const loadOnsale = () => retried(import('../onsale/onsale.js'), () => import('../onsale/onsale.js?1'), () => import('../onsale/onsale.js?2'), () => import('../onsale/onsale.js?3'), () => import('../onsale/onsale.js?4'));

// @ts-expect-error TypeScript cannot resolve a path with a query
export const loadSeason = () => retried(import('../season/season.js'), () => import('../season/season.js?1'), () => import('../season/season.js?2'), () => import('../season/season.js?3'), () => import('../season/season.js?4'));
