import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, MARKUP, Person, PLAYHOUSE, Server } from './support/index.js';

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
  await shop.upload('File', 'seated.csv', 'section,row,seat,category\nHall,A,1,Front\nHall,A,1,Front\n');
  await shop.sees(/line 3: duplicates seat/);
  await shop.upload('File', 'seated.csv', 'Part;Line;Spot;Tariff\nHall;A;1-5;Front\nHall;B;1-5;Rear\n');
  await shop.sees('no header was found');
  await shop.inspect('charts-problems');
  await shop.fill({ 'Read Part as': 'Section', 'Read Line as': 'Row', 'Read Spot as': 'Seat number', 'Read Tariff as': 'Category' });
  await shop.sees('Wheelchair places');
  await shop.press('Store chart');
  await shop.sees('Upload a new version');
  assert.deepEqual((await server.call('GET', '/v1/charts/club.seated')).categories.map(({ name }) => name), ['Front', 'Rear']);

  await shop.follow('Upload a new version');
  await shop.upload('File', 'other.csv', 'section,row,seat\nHall,A,1-7\n');
  await shop.press('Replace chart');
  await shop.press('Delete chart…');
  await shop.sees('(7 seats)');
  await shop.fill({ Reason: 'The wrong hall' });
  await shop.inspect('charts-delete');
  await shop.press('Delete chart');
  await shop.sees('The chart is deleted.');
  assert.deepEqual((await server.call('GET', '/v1/charts')).items.map((chart) => chart.chart_id), ['club', 'playhouse']);

  await shop.open('/charts/club');
  await shop.follow('Create an event');
  await shop.fill({ Name: 'All day', Date: '2030-05-01', Stalls: '20', Balcony: '15', Standing: '10' });
  await shop.press('Create event');
  await shop.page.waitForURL('**/events/club:2030-05-01');
});

test('a file with a seat twice is stored only once the person allows that', async (t) => {
  const server = await Server.start(t);
  const admin = await Person.arrive(t, server, { role: 'admin' });
  await admin.open('/charts/new/upload');
  await admin.upload('File', 'twice.csv', 'seat_id,section,row,seat,category\none,Hall,A,1,Front\ntwo,Hall,A,1,Front\n');
  await admin.sees(/names the same seat as line 2.*tick “Allow duplicate seats”/);
  assert.ok(await admin.page.getByRole('button', { name: 'Store chart' }).isDisabled());
  await admin.page.getByRole('checkbox', { name: 'Allow duplicate seats' }).check();
  await admin.press('Store chart');
  await admin.sees('Upload a new version');
  assert.equal((await server.call('GET', '/v1/charts')).items[0].seats, 2);
});

test('an upload shows what was detected, and stores what the person makes of it', async (t) => {
  const server = await Server.start(t);
  const admin = await Person.arrive(t, server, { role: 'admin' });
  await admin.open('/charts');
  await admin.follow('Upload a chart');
  const seats = Array.from({ length: 40 }, (_, i) => ({ seat_guid: `s${i}`, seat_number: `${i}`, category: 'Gone' }));
  await admin.upload('File', 'plan.json', JSON.stringify({ categories: [], zones: [{ rows: [{ seats }] }] }));
  await admin.sees(/Zone #1, Row #1, Seat #1, category: .*39 more like it/);
  await admin.inspect('charts-grouped');

  await admin.upload('File', 'ground.csv', 'Stand,Sector,Row,Seat,Category\nwest,1,1,1-10,A\nwest,2,1,1-10,A\n');
  await admin.sees('Read as a spreadsheet in CSV.');
  await admin.sees(/Stand: Section · Sector: Section/);
  await admin.inspect('charts-detected');
  await admin.fill({ 'Read cells like “1-10” as': 'The name of one seat' });
  await admin.press('Store chart');
  await admin.sees('Upload a new version');
  assert.equal((await server.call('GET', '/v1/charts')).items[0].seats, 2);
});
