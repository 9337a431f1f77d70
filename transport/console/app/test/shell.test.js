import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, MARKUP, Person, PHONE, Server, until } from './support/index.js';

test('a long list is loaded and rendered as far as it is scrolled', async (t) => {
  const server = await Server.start(t);
  for (let i = 0; i < 250; i++) {
    await createEvent(server, { name: `Night ${i}`, event_date: new Date(Date.UTC(2030, 0, 1 + i)).toISOString().slice(0, 10) });
  }
  const admin = await Person.arrive(t, server);
  await admin.open('/');
  await admin.sees('Night 0');
  const table = admin.page.getByRole('group', { name: 'Events' });
  await until('the last row', async () => {
    await table.evaluate((element) => element.scrollBy(0, 2000));
    return admin.page.getByText('Night 249').isVisible();
  });
  assert.ok((await table.getByRole('row').count()) < 60);
  await admin.inspect('shell-long-list');
});

test('on a phone, the navigation is a menu', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { name: MARKUP });
  const admin = await Person.arrive(t, server, { device: PHONE });
  await admin.inspectLoadingAndFailed('shell-phone', '/events', /\/v1\/events(\?|$)/);
  await admin.follow(MARKUP);
  await admin.page.getByRole('heading', { name: MARKUP }).waitFor();
  await admin.press('Menu');
  await admin.inspect('shell-phone-menu');
});

test('a chosen theme outlasts a reload', async (t) => {
  const admin = await Person.arrive(t, await Server.start(t));
  await admin.open('/nowhere');
  await admin.sees('There is nothing here');
  await admin.inspect('shell-not-found');
  await admin.press('Dark theme');
  await admin.page.reload();
  await admin.sees('Light theme');
  assert.equal(await admin.page.locator('html').getAttribute('data-theme'), 'dark');
});
