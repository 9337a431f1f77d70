import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, HAMLET, Person, PLAYHOUSE, Server } from './support/index.js';

const PATH = `/v1/events/${HAMLET}`;

test('a postponement names what stays, and frees its date', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  await createEvent(server, { event_date: '2030-05-02' });
  await server.call('POST', `${PATH}/seats`, { action: 'block', seat_ids: ['A-1', 'A-2'], reason: 'House seats', until: '2030-05-01 17:30' });
  const admin = await Person.arrive(t, server);
  await admin.open(`/events/${HAMLET}`);
  await admin.press('Postpone');
  await admin.fill({ Date: '2030-05-02' });
  await admin.press('Postpone');
  await admin.sees('The venue already has an event at this date and time.');
  await admin.screenshot('events-date-taken');
  await admin.fill({ Date: '2030-06-01' });
  await admin.press('Postpone');
  await admin.sees('The block "House seats" would still release 2 seats');
  await admin.press('Postpone anyway');
  await admin.sees('set its end to 2030-06-01 17:30');
  await admin.screenshot('events-postponed');
  await admin.press('Done');

  await admin.follow('Copy to other dates');
  await admin.fill({ Name: 'Lear', Date: '2030-06-01' });
  await admin.press('Create event');
  await admin.sees('The venue already has an event at this date and time.');
  await admin.fill({ Date: '2030-05-01' });
  await admin.press('Create event');
  await admin.sees('The event is created.');
  assert.equal((await server.call('GET', `${PATH}_2`)).name, 'Lear');
});

test('the time zone is corrected, and the sale keeps its local times', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { onsale_at: '2030-01-10 10:00', offsale_at: '2030-05-01 19:00' });
  const admin = await Person.arrive(t, server);
  await admin.open(`/events/${HAMLET}`);
  await admin.press('Correct the time zone…');
  await admin.fill({ 'Time zone': 'Asia/Tokyo' });
  await admin.inspect('events-time-zone');
  await admin.press('Save time zone');
  await admin.sees('(Asia/Tokyo)');
  const { starts_at, onsale_at, offsale_at } = await server.call('GET', PATH);
  assert.deepEqual([starts_at, onsale_at, offsale_at], ['2030-05-01T10:30:00Z', '2030-01-10T01:00:00Z', '2030-05-01T10:00:00Z']);
});

test('a move names the blocks and prices that it would lose', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { seat_prices: { 'A-2': euros(99) } });
  await server.call('POST', `${PATH}/seats`, { action: 'block', seat_ids: ['A-1'], reason: 'Camera' });
  const rebuilt = structuredClone(PLAYHOUSE);
  for (const seat of rebuilt.sections[0].rows[0].seats.slice(0, 2)) Object.assign(seat, { seat_id: `new-${seat.seat_id}`, number: `10${seat.number}` });
  await server.call('PUT', '/v1/charts/playhouse', rebuilt);
  const lost = 'The block "Camera" loses 1 seat that the new chart lacks: Stalls, row A, seat 1';
  const admin = await Person.arrive(t, server);
  await admin.open('/charts/playhouse/design');
  await admin.press('Publish…');
  await admin.sees(lost);
  await admin.screenshot('publish-losses');

  await admin.open(`/events/${HAMLET}/settings`);
  await admin.press('Move to another chart…');
  await admin.fill({ 'New chart': 'play' });
  await admin.page.getByRole('option', { name: /^Playhouse/ }).click();
  await admin.sees(lost);
  await admin.screenshot('events-move-losses');
  await admin.fill({ 'Stalls, row A, seat 1': 'new-A-1', Reason: 'New ids' });
  await admin.sees('(1 added, 1 removed)');
  await admin.press('Move the event');
  await admin.sees('Some settings would be lost');
  await admin.press('Accept the loss');
  await admin.sees('The event has its new chart.');
  await admin.sees('Individual prices are lost for 1 seat');
  await admin.screenshot('events-moved');
  assert.deepEqual((await server.call('GET', `${PATH}/blocks`)).items, [{ seat_ids: ['new-A-1'], reason: 'Camera' }]);
});
