// The designer's script is loaded on demand.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Designer } from './support/designer.js';
import { Person, PHONE } from './support/person.js';
import { Server } from './support/server.js';
import { createEvent } from './support/venue.js';

const DRAWING = /\/console\/drawing-\w+\.js$/;

/** Returns the scripts that the page has loaded, by their names without the hash. @param {Person} person */
async function scriptsOf({ page }) {
  const paths = await page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => new URL(name).pathname));
  return paths.flatMap((path) => /(\w+)(-\w+)?\.js$/.exec(path)?.[1] ?? []);
}

test('the door neither loads the designer nor keeps it for offline use', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const staff = await Person.arrive(t, server, { role: 'door', device: PHONE });
  await staff.open('/door');
  await staff.fill({ 'Name of this door': 'North' });
  await staff.follow('Hamlet');
  await staff.sees('ready to work offline');
  assert.deepEqual((await scriptsOf(staff)).filter((name) => name !== 'decoder'), ['console']);
  const kept = await staff.page.evaluate(async () => (await (await caches.open((await caches.keys())[0])).keys()).map(({ url }) => new URL(url).pathname));
  assert.deepEqual(kept.filter((path) => path.endsWith('.js')).sort(), ['/console/console.js', '/console/decoder.js']);
});

test('the lists of events and charts do without the designer, which is then loaded once', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const admin = await Person.arrive(t, server);
  const { page } = admin;
  await admin.open('/events');
  await admin.sees('Hamlet');
  await admin.follow('Charts');
  await page.locator('.thumbnail img').waitFor();
  assert.deepEqual(await scriptsOf(admin), ['console']);

  await admin.follow('Draw a chart');
  await admin.fill({ Name: 'Studio' });
  await page.getByRole('radio', { name: /Cinema/ }).check();
  await admin.press('Start drawing');
  assert.ok((await (await Designer.on(page)).seats()).length > 0);
  assert.deepEqual(await scriptsOf(admin), ['console', 'drawing']);

  // A static import would move the designer into console.js, and leave the other script empty.
  const [own, drawing] = await page.evaluate(() => Promise.all(performance.getEntriesByType('resource').filter(({ name }) => /\.js(\?|$)/.test(name)).map(async ({ name }) => (await fetch(name)).text())));
  for (const mark of ['designer-canvas', 'Cinema']) assert.deepEqual([own.includes(mark), drawing.includes(mark)], [false, true], mark);
});

test('if the server no longer has the designer’s script, the console says so, and trying again opens it', async (t) => {
  const admin = await Person.arrive(t, await Server.start(t));
  const { page } = admin;
  /** @type {Promise<import('playwright-core').Route>} */
  const request = new Promise((resolve) => void page.route(DRAWING, resolve, { times: 1 }));
  await admin.open('/charts/studio/design');
  await page.locator('main .loading').waitFor();
  await admin.inspect('designer-script-loading');
  await (await request).fulfill({ status: 404 });
  await admin.sees('The designer could not be loaded.');
  await admin.inspect('designer-script-failed');
  await admin.press('Try again');
  assert.deepEqual(await (await Designer.on(page)).seats(), []);
});
