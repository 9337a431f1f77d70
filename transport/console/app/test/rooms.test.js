import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, loseResponse, Person, Server } from './support/index.js';

test('a room is added to a series during the sale, follows the shop, and is changed', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server, { series: 'run' });
  const second = await createEvent(server, { series: 'run', event_date: '2030-05-02' });
  const settings = async () => (await server.call('GET', `/v1/events/${second.event_id}`)).waiting_room;
  const person = await Person.arrive(t, server, { role: 'shop' });
  await person.open(`/events/${event_id}/onsale`);
  await person.press('Add a waiting room');
  await person.fill({ 'Tickets per buyer in this queue': 4 });
  await person.inspectAlsoNarrow('room-add');
  await person.press('Add now');
  await person.sees('One queue for 2 dates');
  const { pace, per_holder } = await settings();
  assert.deepEqual([pace, per_holder], ['auto', 4]);

  await server.call('POST', `/v1/events/${event_id}/room/health`, { requests: 1000, slow: 50 });
  await person.sees('Automatically 420 of 600 a minute');
  await person.sees('Limited by your shop');
  await person.page.getByText('Your shop has stopped reporting').waitFor({ timeout: 90_000 });
  await person.inspect('room-limited');

  await person.follow('Settings');
  await person.press('Change the waiting room…');
  await person.fill({ 'Set the pace automatically': false, 'Minutes inside': 5, 'Return addresses': 'shop' });
  await person.press('Save');
  await person.page.locator('textarea[aria-invalid=true]').waitFor();
  await person.inspect('room-change');
  await person.fill({ 'Return addresses': 'https://shop.example/a\n\n https://shop.example/b ' });
  await person.press('Save');
  await person.sees('https://shop.example/a, https://shop.example/b');
  const changed = await settings();
  assert.deepEqual([changed.pace, changed.session_seconds, changed.per_holder], ['fixed', 300, 4]);
});

test('staff are asked before they sell or block promised places', async (t) => {
  const server = await Server.start(t, { flags: ['--payments', 'cash,card'] });
  const { event_id } = await createEvent(server);
  const event = () => server.call('GET', `/v1/events/${event_id}`);
  const person = await Person.arrive(t, server, { role: 'shop' });
  await person.open(`/events/${event_id}/settings`);
  await person.press('Add a waiting room');
  await person.fill({ 'Tickets per buyer in this queue': 68, 'A turn guarantees tickets': true }); // half of the places
  await person.press('Add now');
  await person.sees('68 tickets per buyer in this queue');
  for (const holder_id of ['ada', 'bob', 'cy']) await server.call('POST', `/v1/events/${event_id}/queue`, { holder_id });
  await person.follow('On-sale');
  await person.sees('Limited by the guarantee: 136 promised');

  await person.follow('Map');
  await person.fill({ 'Places to select in Pit': 10 });
  await person.press('Block');
  await person.fill({ Reason: 'Cameras' });
  await person.press('Block');
  await person.sees('All available places are promised.');
  await person.press('Keep the guarantee');
  await person.sees('These places are promised to buyers from the waiting room.');
  assert.equal((await event()).areas[0].free, 40);
  await person.press('Block');
  await person.sees('All available places are promised.');
  person.expected.push(/net::ERR_FAILED/);
  await person.page.route(/\/seats$/, loseResponse, { times: 1 });
  await person.press('Take them anyway');
  await person.sees('Blocked 10 standing places.');
  assert.equal((await event()).areas[0].free, 30);

  await person.follow('Counter');
  await person.page.locator('.counter-grid input').first().fill('2');
  await person.sees('80.00 EUR');
  await person.keys('Enter');
  await person.page.locator('button:focus', { hasText: 'Keep the guarantee' }).waitFor();
  await person.inspect('room-override');
  await person.keys('Tab', 'Enter');
  await person.sees(/Held for \d+:\d\d/);
  assert.equal((await event()).seats.held, 2);
});

test('an event without seats breaks no screen', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await server.call('POST', '/v1/events', { venue_id: 'shop', event_date: '2099-01-01', name: 'Sneakers', waiting_room: { standalone: true, max_active: 1 } });
  for (const holder_id of ['ada', 'bob']) await server.call('POST', `/v1/events/${event_id}/queue`, { holder_id });
  const person = await Person.arrive(t, server, { role: 'admin' });
  await person.open('/events');
  await person.sees('No seats');
  await person.inspect('standalone-list');
  await person.follow('Sneakers');
  await person.sees('Time inside');
  await person.inspect('standalone-overview');
  await person.follow('On-sale');
  await person.sees('Limited by the people inside');
  await person.page.locator('.onsale-plot canvas').first().waitFor();
  await person.inspectAlsoNarrow('standalone-onsale');
  await person.fill({ View: 'Networks' });
  await person.inspect('standalone-networks');
  await person.follow('Settings');
  await person.fill({ Name: 'Boots' });
  await person.press('Save settings');
  await person.sees('Saved.');
  await person.inspect('standalone-settings');

  /** @type {string[]} */
  const failed = [];
  person.page.on('response', (response) => response.status() >= 400 && failed.push(response.url()));
  for (const path of ['/orders', '/till', '/reports', '/door', '/charts', '/venues', `/events/${event_id}/map`, `/events/${event_id}/counter`]) {
    await person.open(path);
    await person.page.waitForLoadState('networkidle');
    await person.inspect(`standalone-${path.split('/').at(-1)}`);
  }
  assert.deepEqual(failed, []);
});
