import assert from 'node:assert/strict';
import test from 'node:test';

test('the worker serves the cached page for any query, and another file only in the version that is asked for', async () => {
  const [root, listeners] = ['https://example.org/', {}];
  const cached = { '/': '?event=a', '/app.js': 'app.js?v=old', '/texts/de.js': 'texts/de.js' };
  Object.assign(globalThis, {
    self: { registration: {}, addEventListener: (name, listener) => (listeners[name] = listener) },
    location: { href: `${root}tickets-worker.js` },
    caches: { match: async (path) => ({ status: 200, url: root + cached[path] }) },
    fetch: async () => ({ status: 502 }),
  });
  await import('../static/page/worker.js');
  for (const [path, status] of [['?event=b', 200], ['app.js?v=old', 200], ['texts/de.js', 200], ['app.js?v=new', 502]]) {
    const response = await new Promise((respondWith) => listeners.fetch({ request: { method: 'GET', url: root + path }, respondWith }));
    assert.equal(response.status, status, path);
  }
});
