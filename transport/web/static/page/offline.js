/** Keeps the page itself in the browser for as long as that has saved tickets. worker.js serves it. */
import { CATALOGUE_NAMES } from '../texts/words.js';

/** What was last asked for, and the work for it. Each change waits for the one before. */
let [wanted, work] = [undefined, Promise.resolve()];

/** @param {boolean} keep @param {string} server  the path below which it is mounted */
export function keepPage(keep, server) {
  if (keep === wanted) return;
  wanted = keep;
  // A scope is a prefix of URLs. With the `?` it has only this page: neither the console, nor the pages of an application around Usher.
  const scope = `${location.origin}${server}/?`;
  // It fails without HTTPS, in some private windows, and offline, where the earlier files stay.
  work = work.then(() => (keep ? install(scope) : uninstall(scope))).catch(() => {});
}

/** @param {string} scope  also names the cache */
async function install(scope) {
  const [language] = document.documentElement.lang.split('-');
  const page = await fetch(new URL(location.search, scope));
  // Not this document's files: after a release, the page that is cached names other versions.
  const own = (await page.clone().text()).match(/[^"]+\?v=[^"]+/g);
  const urls = [location.search, ...own, ...(CATALOGUE_NAMES.includes(language) ? [`texts/${language}.js`] : [])].map((url) => new URL(url, scope)).filter((url) => url.origin === location.origin);
  const cache = await caches.open(scope);
  const files = await Promise.all([page, ...urls.slice(1).map((url) => fetch(url))]);
  if (!files.every((file) => file.ok && !file.redirected)) return;
  await Promise.all(files.map((file, k) => cache.put(urls[k].pathname, file))); // without the version, so that a release replaces the last
  const worker = new URL('tickets-worker.js', scope).href;
  const policy = globalThis.trustedTypes?.createPolicy('usher-worker', { createScriptURL: () => worker });
  await navigator.serviceWorker.register(policy?.createScriptURL('') ?? worker, { scope });
}

/** @param {string} scope */
async function uninstall(scope) {
  const registration = await navigator.serviceWorker.getRegistration(scope);
  await Promise.all([caches.delete(scope), registration?.scope === scope && registration.unregister()]);
}
