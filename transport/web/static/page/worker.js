/** The service worker of the built-in page. It serves the files that offline.js has cached, but only when the network fails. */

/** How long the network may take to respond, in milliseconds. In a crowd at the door it often hangs rather than fails. */
const TIMEOUT_MS = 3000;
const OWN_FILE = /^(app\.js|style\.css|icon\.svg|texts\/\w+\.js)?(\?|$)/;

const worker = /** @type {any} */ (self);
const root = new URL('.', location.href).href;

worker.addEventListener('install', () => worker.skipWaiting());
worker.addEventListener('fetch', (event) => {
  const { method, url } = event.request;
  if (method === 'GET' && url.startsWith(root) && OWN_FILE.test(url.slice(root.length))) event.respondWith(networkFirst(event.request));
});

/** @param {Request} request */
async function networkFirst(request) {
  const fetched = fetch(request);
  const response = await Promise.race([fetched.catch(() => {}), new Promise((resolve) => setTimeout(resolve, TIMEOUT_MS))]);
  if (response && response.status < 500) return response;
  const { pathname, search } = new URL(request.url);
  const cached = await caches.match(pathname, { cacheName: worker.registration.scope, ignoreVary: true });
  // The page is the same for every query. The query of any other file is its version.
  return cached && (pathname.endsWith('/') || new URL(cached.url).search === search) ? cached : fetched;
}

export {};
