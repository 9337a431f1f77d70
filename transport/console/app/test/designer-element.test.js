// <usher-chart-designer> on a platform's page. Its page and its backend are the snippets of the guide.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { createEvent, Designer, Person, PLAYHOUSE, Server, startSite, until } from './support/index.js';

const guide = readFileSync(new URL('../../../../docs/console/designer.md', import.meta.url), 'utf8');

/** Runs before the element's script, and notes what that must leave alone. */
const WITNESS = `
  window.untouched = () => JSON.stringify([String(history.pushState), String(history.replaceState), document.documentElement.getAttributeNames(), document.title, localStorage.length, sessionStorage.length, document.adoptedStyleSheets.length, document.head.children.length]);
  window.before = untouched();
  window.heard = [];
  for (const name of ['usher-publish', 'usher-save', 'usher-error']) document.addEventListener(name, ({ detail }) => heard.push({ ...detail, name }));`;

/** Styles that sites have, and that must not reach into the element. */
const SITE_STYLE = 'html { font-size: 62.5%; --ink: red } body { margin: 0; font: italic 3rem serif; text-align: center } .night { color-scheme: dark }';

/** @param {import('node:test').TestContext} t @param {{direct?: boolean}} [options]  `direct`: the page calls Usher with expiring keys */
async function startPlatform(t, { direct = false } = {}) {
  const usher = await Server.start(t);
  const [element, backend, listener, keyRequest, tokenSetup] = [...guide.replaceAll('https://tickets.example.com', usher.base).matchAll(/```\w+\n([^]*?)```/g)].map(([, code]) => code);
  const { passOn } = await import(`data:text/javascript,${encodeURIComponent(backend)}`);
  const { secret } = await usher.createKey('shop', { venues: ['riverside'] });
  const keys = [];
  const html = `<!doctype html><html lang="en"><title>Platform</title><link rel="icon" href="/site.css"><link rel="stylesheet" href="/site.css">
    <main><script src="/witness.js"></script><script src="/page.js" defer></script>${element}<output></output></main>`;
  const policy = `default-src 'none'; script-src 'self' ${usher.base}; style-src 'self'; img-src 'self'; connect-src 'self' ${direct ? usher.base : ''}; require-trusted-types-for 'script'`;
  const file = (text, type) => new Response(text, { headers: { 'Content-Type': type, 'Content-Security-Policy': policy } });

  /** @param {Request} request */
  async function respond(request) {
    switch (new URL(request.url).pathname) {
      case '/': return file(html, 'text/html');
      case '/site.css': return file(SITE_STYLE, 'text/css');
      case '/witness.js': return file(WITNESS, 'text/javascript');
      case '/page.js': return file(`const csrfToken = 'csrf';\n${listener}${direct ? `designer.fetch = null;\n${tokenSetup}` : ''}`, 'text/javascript');
      case '/designer-key':
        keys.push(await usher.call('POST', '/v1/keys', { ...JSON.parse(keyRequest), expires_at: new Date(Date.now() + 900_000) }));
        return new Response(keys.at(-1).secret);
      default: return request.headers.get('X-CSRF-Token') === 'csrf' ? passOn(request, secret) : new Response(null, { status: 400 });
    }
  }
  const origin = await startSite(t, async (incoming, outgoing) => {
    const { method, headers, url } = incoming;
    const request = new Request(`http://${headers.host}${url}`, { method, headers: /** @type {any} */ (headers), body: method === 'GET' ? undefined : new Uint8Array(await buffer(incoming)) });
    const response = await respond(request).catch((error) => new Response(String(error), { status: 502 }));
    outgoing.writeHead(response.status, Object.fromEntries(response.headers)).end(Buffer.from(await response.arrayBuffer()));
  });
  if (direct) await usher.call('PUT', '/v1/venues/riverside/origins', { origins: [origin] });

  const person = await Person.arrive(t, usher, { role: null });
  const { page } = person;
  await page.goto(origin);
  return {
    usher, origin, keys, person, page,
    designer: await Designer.on(page),
    /** @param {object} properties */
    set: (properties) => page.locator('usher-chart-designer').evaluate((host, values) => void Object.assign(host, values), properties),
    /** @param {string} name @returns {Promise<any[]>} */
    heard: (name) => page.evaluate((wanted) => /** @type {any} */ (window).heard.filter((event) => event.name === wanted), name),
  };
}

const seatsInDraft = async (usher, chartId) => (await usher.call('GET', `/v1/drafts?q=${chartId}`)).items[0]?.seats;

/** Draws one seat. @param {Person} person @param {Designer} designer @param {[number, number]} place */
async function drawSeat(person, designer, place) {
  await person.press('Seat');
  await designer.click(place);
  await designer.press('Escape');
}

test('a platform embeds the designer behind its backend, and an organiser draws and publishes', async (t) => {
  const { usher, origin, person, page, designer, set, heard } = await startPlatform(t);
  await page.getByRole('link', { name: 'Venues' }).waitFor();
  const seats = (await designer.seats()).length + 1;
  await drawSeat(person, designer, [0, -20]);
  await until('the draft', async () => (await seatsInDraft(usher, 'riverside.main')) === seats);
  assert.equal((await until('usher-save', async () => (await heard('usher-save')).at(-1))).chart_id, 'riverside.main');
  const look = () => page.locator('.designer').evaluate((root) => ['fontSize', 'fontStyle', 'textAlign', 'color'].map((name) => getComputedStyle(root)[name]).join());
  assert.equal(await look(), '14.4px,normal,start,rgb(19, 24, 34)');
  await person.screenshot('element');

  await person.press('Preview as a buyer');
  await page.locator('dialog canvas').first().waitFor();
  await person.screenshot('element-preview');
  await person.press('Close');
  await person.press('Publish…');
  await person.sees('The first version');
  await person.screenshot('element-publish');
  await person.press('Publish');
  await person.sees('Published riverside.main');
  const [chart] = (await usher.call('GET', '/v1/charts')).items;
  assert.deepEqual([chart.seats, await heard('usher-publish')], [seats, [{ name: 'usher-publish', chart_id: 'riverside.main', sha256: chart.sha256 }]]);
  await person.press('Done');

  // The routes of the guide also let an event move.
  const { event_id } = await createEvent(usher, { venue_id: 'riverside', chart_id: 'riverside.main', prices: {} });
  await drawSeat(person, designer, [40, -24]);
  await person.press('Publish…');
  await page.getByRole('checkbox', { name: /Hamlet/ }).check();
  await person.press(/^Publish/);
  await until('the move', async () => (await usher.call('GET', `/v1/events/${event_id}`)).seats.total === seats + 1);
  await person.press('Done');
  assert.deepEqual(await heard('usher-error'), []);
  assert.equal((await fetch(`${origin}/usher/v1/bookings`, { headers: { 'X-CSRF-Token': 'csrf' } })).status, 403);

  await page.locator('body').evaluate((body) => body.classList.add('night'));
  await until('the page’s dark scheme', async () => (await look()).endsWith('rgb(234, 238, 245)'));
  await page.locator('usher-chart-designer').evaluate((host) => (host.style.width = '420px'));
  await until('the narrow layout', async () => (await page.locator('.designer-sidebar').boundingBox()).width > 400);
  await designer.painted();
  await person.screenshot('element-narrow.dark');
  await set({ theme: 'light' });
  await until('the light theme', async () => (await look()).endsWith('rgb(19, 24, 34)'));

  // A page whose script runs after the element's gives it credentials late.
  await set({ fetch: null });
  await page.getByRole('alert').getByRole('button', { name: 'Try again' }).waitFor();
  await page.evaluate('designer.fetch = (url, init) => fetch(url, { ...init, headers: { ...init.headers, "X-CSRF-Token": csrfToken } }); null');
  assert.equal((await (await Designer.on(page)).seats()).length, seats + 1);
  assert.equal(await page.evaluate('untouched()'), await page.evaluate('before'));
});

test('with expiring keys, the designer renews its key, and cannot change another organiser’s chart', async (t) => {
  const { usher, keys, person, page, designer, set, heard } = await startPlatform(t, { direct: true });
  const seats = (await designer.seats()).length;
  await until('the first save', async () => (await seatsInDraft(usher, 'riverside.main')) === seats);
  await usher.call('DELETE', `/v1/keys/${keys[0].key_id}`);
  await drawSeat(person, designer, [0, -20]);
  await until('a save with the next key', async () => (await seatsInDraft(usher, 'riverside.main')) === seats + 1);
  assert.equal(keys.length, 2);
  await person.press('Publish…');
  await person.press('Publish');
  await person.sees('Published riverside.main');
  await person.press('Done');

  const { sha256 } = await usher.call('PUT', '/v1/charts/playhouse', PLAYHOUSE);
  await person.press('More');
  await page.getByText('Save as a copy…').click();
  await person.fill({ 'Short name': 'playhouse.mine' });
  await page.keyboard.press('Enter');
  await page.locator('dialog').getByRole('alert').waitFor();
  await person.screenshot('element-refused');

  await set({ chart: 'playhouse' });
  await person.sees('You are not allowed to change this chart.');
  assert.ok(await page.getByRole('button', { name: 'Publish…' }).isDisabled());
  assert.equal((await heard('usher-error')).at(-1).status, 403);
  assert.equal((await usher.call('GET', '/v1/charts?q=playhouse')).items[0].sha256, sha256);
  assert.deepEqual((await usher.call('GET', '/v1/drafts?q=playhouse')).items, []);
});
