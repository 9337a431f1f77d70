// The designer's script is loaded on demand.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, Designer, Person, Server } from './support/index.js';

const DRAWING = /\/console\/drawing-\w+\.js$/;

test('the lists of events and charts do without the designer, which is then loaded once', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const admin = await Person.arrive(t, server);
  const { page } = admin;
  await admin.open('/events');
  await admin.sees('Hamlet');
  await admin.follow('Charts');
  await page.locator('.thumbnail img').waitFor();
  assert.deepEqual(await admin.scripts(), ['console']);

  await admin.follow('Draw a chart');
  await admin.fill({ Name: 'Studio' });
  await page.getByRole('radio', { name: /Cinema/ }).check();
  await admin.press('Start drawing');
  assert.ok((await (await Designer.on(page)).seats()).length > 0);
  assert.deepEqual(await admin.scripts(), ['console', 'drawing']);

  // A static import would move the designer into console.js, and leave the other script empty.
  const [own, drawing] = await page.evaluate(() => Promise.all(performance.getEntriesByType('resource').filter(({ name }) => /\.js(\?|$)/.test(name)).map(async ({ name }) => (await fetch(name)).text())));
  for (const mark of ['designer-canvas', 'Cinema']) assert.deepEqual([own.includes(mark), drawing.includes(mark)], [false, true], mark);
});

test('if the server no longer has the designer’s script, the console says so, and trying again opens it', async (t) => {
  const admin = await Person.arrive(t, await Server.start(t));
  const { page } = admin;
  /** @type {Promise<import('./support/index.js').Route>} */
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
