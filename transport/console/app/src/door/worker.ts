// The service worker. It keeps a copy of the console's own files, and uses it only if the server does not respond. It never
// touches the API. Each release has another worker, which replaces the copy as a whole.

/** The hash of this release's files, and the addresses of those that the page does not name. build.js sets them. */
declare const RELEASE: { hash: string; files: string[] };

interface WorkerEvent extends Event {
  request: Request;
  waitUntil(work: Promise<unknown>): void;
  respondWith(response: Promise<Response>): void;
  addRoutes?(rule: { condition: { urlPattern: string }; source: 'network' }): Promise<void>;
}

const worker = self as unknown as {
  addEventListener(type: 'install' | 'activate' | 'fetch', listener: (event: WorkerEvent) => void): void;
  skipWaiting(): Promise<void>;
  clients: { claim(): Promise<void> };
};

/** As in api/base.ts, which only a module can import. */
const BASE = new URL('..', location.href).pathname.slice(0, -1);
const PAGE = `${BASE}/console/`;
const CACHE = `usher-console-${RELEASE.hash}${BASE}`;

/** How long to wait for the server if there is a copy, milliseconds. */
const NETWORK_TIMEOUT = 2000;

async function install() {
  const page = await fetch(PAGE, { cache: 'no-cache' });
  if (!page.ok || page.redirected) throw new Error(`the page has the status ${page.status}`);
  const named = [...(await page.clone().text()).matchAll(/="(\/[^"]+)"/g)].map(([, url]) => url);
  const cache = await caches.open(CACHE);
  await cache.addAll([...new Set([...named, ...RELEASE.files.map((file) => BASE + file)])]);
  await cache.put(PAGE, page);
  await worker.skipWaiting();
}

async function activate() {
  const outdated = (await caches.keys()).filter((name) => /^usher-console-[^/]+(.*)/.exec(name)?.[1] === BASE && name !== CACHE);
  await Promise.all(outdated.map((name) => caches.delete(name)));
  await worker.clients.claim();
}

async function respond(request: Request, isScreen: boolean): Promise<Response> {
  const fresh = fetch(request);
  const usable = fresh.then((response) => (response.status < 500 ? response : undefined), () => undefined);
  const copy = await caches.match(isScreen ? PAGE : request, { cacheName: CACHE, ignoreVary: true });
  if (!copy) return fresh;
  return (await Promise.race([usable, new Promise<undefined>((resolve) => setTimeout(resolve, NETWORK_TIMEOUT))])) ?? copy;
}

worker.addEventListener('install', (event) => {
  // Where the browser can, calls go past the worker, so that a scan does not wait for it to start.
  const bypass = event.addRoutes?.({ condition: { urlPattern: `${BASE}/v1/*` }, source: 'network' }).catch(() => {});
  event.waitUntil(Promise.all([bypass, install()]));
});
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('fetch', (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.method !== 'GET' || origin !== location.origin || !pathname.startsWith(PAGE)) return;
  event.respondWith(respond(request, request.mode === 'navigate' && !/^[^/]+\.\w+$/.test(pathname.slice(PAGE.length))));
});

export {};
