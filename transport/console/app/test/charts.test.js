import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Person } from './support/person.js';
import { Server } from './support/server.js';
import { createEvent, MARKUP, PLAYHOUSE } from './support/venue.js';

const choose = (person, name, text) => person.page.getByLabel('File', { exact: true }).setInputFiles({ name, mimeType: 'text/csv', buffer: Buffer.from(text) });

test('an empty server leads from the example file to the first event', async (t) => {
  const server = await Server.start(t);
  const admin = await Person.arrive(t, server);
  await admin.open('/');
  await admin.sees('First draw a chart');
  await admin.inspect('events-empty');
  await admin.follow('Upload a chart');
  const [download] = await Promise.all([admin.page.waitForEvent('download'), admin.press('Download an example')]);
  await choose(admin, 'Town Hall.csv', readFileSync(await download.path(), 'utf8'));
  await admin.sees('Wheelchair places');
  await admin.page.locator('canvas').first().waitFor();
  await admin.inspect('charts-upload');
  assert.deepEqual((await server.call('GET', '/v1/charts')).items, []);
  await admin.press('Store chart');
  await admin.sees('Upload a new version');
  const [stored] = (await server.call('GET', '/v1/charts')).items;
  assert.deepEqual([stored.chart_id, stored.seats, stored.standing], ['town-hall', 60, 50]);
  await admin.inspect('charts-one');
  await admin.follow('Create an event');
  await admin.fill({ Name: 'Opening night', Date: '2030-05-01', Front: '20', Rear: '15', Standing: '10' });
  await admin.press('Create event');
  await admin.sees('0% of 110');
  assert.equal((await server.call('GET', '/v1/events/town-hall:2030-05-01')).name, 'Opening night');
});

test('an organiser fixes a file, and sees and deletes only their own charts', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  await server.call('PUT', '/v1/charts/club', { ...PLAYHOUSE, name: MARKUP });
  const shop = await Person.arrive(t, server, { role: 'shop', venues: ['club'] });
  await shop.inspectLoadingAndFailed('charts', '/charts', /\/v1\/charts\?/);
  await shop.sees(MARKUP);
  assert.equal(await shop.page.getByText('Playhouse').count(), 0);
  await shop.inspect('charts-list');

  await shop.follow('Upload a chart');
  await choose(shop, 'seated.csv', 'section,row,seat,category\nHall,A,1,Front\nHall,A,1,Front\n');
  await shop.sees(/line 3: duplicates seat/);
  await choose(shop, 'seated.csv', 'Part;Line;Spot;Tariff\nHall;A;1-5;Front\nHall;B;1-5;Rear\n');
  await shop.sees('no header was found');
  await shop.inspect('charts-problems');
  await shop.fill({ 'Read Part as': 'Section', 'Read Line as': 'Row', 'Read Spot as': 'Seat number', 'Read Tariff as': 'Category' });
  await shop.sees('Wheelchair places');
  await shop.press('Store chart');
  await shop.sees('Upload a new version');
  assert.deepEqual((await server.call('GET', '/v1/charts/club.seated')).categories.map(({ name }) => name), ['Front', 'Rear']);

  await shop.follow('Upload a new version');
  await choose(shop, 'other.csv', 'section,row,seat\nHall,A,1-7\n');
  await shop.press('Replace chart');
  await shop.press('Delete chart…');
  await shop.sees('(7 seats)');
  await shop.fill({ Reason: 'The wrong hall' });
  await shop.inspect('charts-delete');
  await shop.press('Delete chart');
  await shop.sees('The chart is deleted.');
  assert.deepEqual((await server.call('GET', '/v1/charts')).items.map((chart) => chart.chart_id), ['club', 'playhouse']);
  await shop.open('/charts/playhouse');
  await shop.sees('There is nothing here');
});
