// @usherhq/usher/designer, bundled into a platform's page with the snippet of the guide.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import esbuild from 'esbuild';
import { Designer, Person, Server, startSite } from './support/index.js';

const guide = readFileSync(new URL('../../../../docs/console/designer.md', import.meta.url), 'utf8');
const [, imports, call] = /## With a bundler[^]*?```js\n(.*)\n([^]*?)```/.exec(guide);

test('a bundled page loads the designer from a node, also after a failure, and only once', async (t) => {
  const usher = await Server.start(t);
  const contents = `${imports} window.load = async () => { ${call.replace('https://tickets.example.com', usher.base)} };`;
  // Within a package, its own name resolves through its exports.
  const { outputFiles } = await esbuild.build({ stdin: { contents, resolveDir: fileURLToPath(new URL('../../../web', import.meta.url)) }, bundle: true, format: 'esm', write: false });
  const { secret } = await usher.createKey('shop', { venues: ['riverside'] });
  const html = `<!doctype html><script type="module" src="/page.js"></script>
    <usher-chart-designer server="${usher.base}" token="${secret}" chart="riverside.main" template="cinema"></usher-chart-designer>`;
  const origin = await startSite(t, ({ url }, response) => {
    response.setHeader('Content-Security-Policy', `default-src 'self' ${usher.base}; require-trusted-types-for 'script'`);
    response.setHeader('Content-Type', url === '/page.js' ? 'text/javascript' : 'text/html').end(url === '/page.js' ? outputFiles[0].text : html);
  });
  await usher.call('PUT', '/v1/venues/riverside/origins', { origins: [origin] });

  const { page } = await Person.arrive(t, usher, { role: null });
  const requests = [];
  page.on('request', (request) => request.url().includes('/console/') && requests.push(request.url()));
  await page.route('**/console/designer.js', (route) => route.abort('aborted'), { times: 1 });
  await page.goto(origin);
  await assert.rejects(page.evaluate('load()'), /could not be loaded from .*\/console\/designer\.js/);
  await page.evaluate('Promise.all([load(), load()]).then(load)');
  assert.ok((await (await Designer.on(page)).seats()).length > 0);
  assert.equal(requests.length, 2, requests.join());
});
