import assert from 'node:assert/strict';
import { test } from 'node:test';
import { arriveAtDesigner, createEvent, deleteSeats, euros, HAMLET, MARKUP, PHONE, PLAYHOUSE, putChart, saveStatus, sell, Server, STADIUM, writesOf } from './support/index.js';

const currentOf = async (server) => (await server.call('GET', '/v1/charts')).items[0].sha256;
const eventOf = (server, id = HAMLET) => server.call('GET', `/v1/events/${id}`);

/** Changes the design as a panel would. @param {import('./support/designer.js').Designer} designer @param {(design: any) => unknown} change */
async function edit(designer, change) {
  const design = await designer.design();
  change(design);
  await designer.evaluate(({ editor }, next) => editor.edit('Test', () => next), design);
}

test('an unchanged chart has nothing to publish, and errors lead to the map', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const { person, designer } = await arriveAtDesigner(t, server);
  const writes = writesOf(person);
  await edit(designer, () => {}); // another design, but the same chart
  await person.press('Publish…');
  await person.sees('Nothing to publish.');
  assert.ok(await person.page.getByRole('button', { name: 'Publish', exact: true }).isDisabled());
  assert.deepEqual(writes.filter((write) => !write.endsWith('/draft')), []);
  await person.press('Cancel');

  await edit(designer, ({ sections }) => (sections[0].rows[2].seats[4].category = ''));
  await person.press('Publish…');
  await person.sees('1 error prevents publishing.');
  await person.inspect('publish-errors');
  await person.press(/has no category/);
  assert.deepEqual(await designer.selection(), ['C-5']);
});

test('a row is added during the sale, with a price for its category', async (t) => {
  const server = await Server.start(t);
  const old = await createEvent(server);
  const stays = await createEvent(server, { event_date: '2030-05-02', name: MARKUP });
  const { booking_id } = await sell(server, { event_id: HAMLET, seat_ids: ['A-1'] });
  const { person, designer } = await arriveAtDesigner(t, server);
  await edit(designer, ({ categories, sections: [stalls, balcony] }) => {
    categories.push({ name: 'Rear', color: '' });
    balcony.rows.push({ key: '#j', name: 'J', seats: balcony.rows[2].seats.map((seat) => ({ ...seat, seat_id: `J-${seat.number}`, category: 'Rear', y: seat.y + 13 })) });
    stalls.rows[0].name = 'AA';
    stalls.rows[4].seats.splice(10);
  });
  await person.press('Publish…');
  for (const text of ['Added: 12 seats', 'row J, seats 1–12', 'row E, seats 11, 12', 'row A, seats 1–12 → row AA, seats 1–12', 'Stalls, row A, seat 1 → Stalls, row AA, seat 1']) await person.sees(text);
  await person.page.getByLabel(MARKUP).uncheck();
  await person.fill({ Rear: '18' });
  await person.inspect('publish-review');
  await person.press('Publish and move 1 event');
  await person.sees('1 event has moved to it.');
  await person.inspect('publish-results');
  const event = await eventOf(server);
  assert.deepEqual([event.chart_sha256, event.seats.total, event.seats.booked, event.prices.Rear], [await currentOf(server), 106, 1, euros(18)]);
  assert.deepEqual([(await server.call('GET', `/v1/bookings/${booking_id}`)).seat_ids, (await eventOf(server, stays.event_id)).chart_sha256], [['A-1'], old.chart_sha256]);
  await sell(server, { event_id: HAMLET, seat_ids: ['J-1'] });
  await person.press('Done');
  await saveStatus(person, 'Published');
  assert.equal((await server.request('GET', '/v1/charts/playhouse/draft')).status, 404);

  await person.press('Publish…');
  await person.sees('Nothing to publish.');
  await person.page.getByText('What changes for these events').click();
  await person.sees('Added: 12 seats');
  await person.page.getByLabel(MARKUP).check();
  await person.press('Move 1 event');
  await person.sees('1 event has moved to it.');
  await person.press('Done');
  await person.press('Undo');
  await saveStatus(person, 'Saved');
  const draft = await server.call('GET', '/v1/charts/playhouse/draft');
  assert.deepEqual([draft.seats, draft.edited, draft.base_sha256, (await eventOf(server, stays.event_id)).chart_sha256], [96, true, event.chart_sha256, event.chart_sha256]);
});

test('a renamed category keeps its prices for ticket types and channels', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, {
    ticket_types: { child: { Balcony: euros(12) } }, channels: { fans: { key: 'open sesame', seat_ids: ['F-1'] } }, channel_prices: { fans: { prices: { Balcony: euros(20) } } },
  });
  const { person, designer } = await arriveAtDesigner(t, server);
  await edit(designer, ({ categories, sections: [, balcony] }) => {
    categories.find(({ name }) => name === 'Balcony').name = 'Circle';
    for (const seat of balcony.rows.flatMap(({ seats }) => seats)) seat.category = 'Circle';
  });
  await person.press('Publish…');
  await person.sees('Empty: the price of Balcony.');
  await person.press('Publish and move 1 event');
  await person.sees('1 event has moved to it.');
  const { prices, ticket_types, channel_prices } = await eventOf(server);
  assert.deepEqual([prices.Circle, ticket_types.child, channel_prices.fans.prices], [euros(25), { Circle: euros(12) }, { Circle: euros(20) }]);
});

test('a sold seat cannot be removed, nor an area shrunk below what is sold, and both are put back', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  await sell(server, { event_id: HAMLET, seat_ids: ['A-1'], areas: [{ area_id: 'pit', quantity: 6 }] });
  const { person, designer } = await arriveAtDesigner(t, server);
  const place = await designer.placeOf('A-1');
  await deleteSeats(designer, 'A-1', 'A-2');
  await edit(designer, ({ areas }) => (areas[0].capacity = 5));
  await person.press('Publish…');
  for (const text of ['Stalls, row A, seat 1 (sold)', 'Pit would have 5 places, but 6 are sold or in baskets.', '1 event keeps its version']) await person.sees(text);
  assert.ok(await person.page.getByLabel(/^Hamlet/).isDisabled());
  await person.page.getByRole('button', { name: 'Publish without moving events' }).waitFor();
  await person.inspect('publish-blocked');
  await person.press('Show where they were');
  await person.sees('A red cross marks where');
  await person.inspect('publish-removed');
  await person.press('Put them back');
  assert.deepEqual(await designer.selection(), ['A-1']);
  await person.press('Undo');

  await person.press('Publish…');
  await person.press('Put them back');
  await person.press('Publish and move 1 event');
  await person.sees('1 event has moved to it.');
  const { seats, areas } = await eventOf(server);
  assert.deepEqual([seats.total, seats.booked, areas[0].capacity, await designer.placeOf('A-1')], [95, 1, 40, place]);
});

test('a seat that is taken after the dry run is reported, and the move can be tried again', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const { person, designer } = await arriveAtDesigner(t, server);
  await deleteSeats(designer, 'A-1');
  await person.press('Publish…');
  await person.sees('Removed: 1 seat');
  const { hold_id } = await server.call('POST', '/v1/reservations', { holder_id: 'ada', event_id: HAMLET, seat_ids: ['A-1'] });
  await person.press('Publish and move 1 event');
  await person.sees('Stalls, row A, seat 1 (in a basket)');
  await person.inspect('publish-overtaken');
  assert.equal((await eventOf(server)).seats.total, 96);
  await server.call('DELETE', `/v1/reservations/${hold_id}`);
  await person.press('Try again');
  await person.sees('1 event has moved to it.');
  assert.equal((await eventOf(server)).seats.total, 95);
});

test('an event that a colleague has moved since the dry run moves only after another review', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  await server.call('PUT', '/v1/charts/other', { ...PLAYHOUSE, name: 'Other' });
  const { person, designer } = await arriveAtDesigner(t, server);
  await deleteSeats(designer, 'A-1');
  await person.press('Publish…');
  await person.sees('Removed: 1 seat');
  await server.call('POST', `/v1/events/${HAMLET}/chart`, { chart_id: 'other' });
  await person.press('Publish and move 1 event');
  await person.sees('A colleague has changed this event since it was checked.');
  await person.press('Check again');
  await person.sees('There is no event to move.');
  assert.equal((await eventOf(server)).chart_id, 'other');
});

test('a version that was published meanwhile is replaced only on request', async (t) => {
  const server = await Server.start(t);
  await server.call('PUT', '/v1/charts/playhouse', PLAYHOUSE);
  const { person, designer } = await arriveAtDesigner(t, server);
  await deleteSeats(designer, 'A-1');
  await person.press('Publish…');
  await person.sees('Removed: 1 seat');
  const { sha256 } = await server.call('PUT', '/v1/charts/playhouse', { ...PLAYHOUSE, sections: PLAYHOUSE.sections.slice(0, 1) });
  await person.press('Publish');
  await person.sees('Nothing was published');
  await person.sees('Added: 36 seats');
  await person.press('Publish');
  await person.inspect('publish-replaced');
  assert.equal(await currentOf(server), sha256);
  await person.press('Cancel');

  await person.press('Open the new version');
  await saveStatus(person, 'Published');
  assert.equal((await designer.seats()).length, 60);
  await person.press('Undo');
  await person.sees('Another version of this chart has been published since this draft began.');
  await person.press('Publish…');
  await person.fill({ 'Replace that version': true });
  await person.press('Publish');
  await person.sees('New events get this version.');
  assert.equal((await server.call('GET', '/v1/charts')).items[0].seats, 95);
});

test('more events than one dry run takes are all checked, and those that can move do', async (t) => {
  const server = await Server.start(t);
  const days = Array.from({ length: 24 }, (_, i) => `2030-05-${String(i + 1).padStart(2, '0')}`);
  for (const event_date of days) await createEvent(server, { event_date });
  const [cancelled, sold] = [days[0], days.at(-1)].map((day) => `playhouse:${day}:19:30`);
  await server.call('POST', `/v1/events/${cancelled}/cancel`, { reason: 'Snow' });
  await sell(server, { event_id: sold, seat_ids: ['A-1'] });
  const { person, designer } = await arriveAtDesigner(t, server);
  await deleteSeats(designer, 'A-1');
  await person.press('Publish…');
  await person.sees('All 22 events that can move');
  const events = person.page.locator('.publish-events > li');
  assert.equal(await events.count(), 23);
  await person.fill({ 'Include ended and cancelled events': true });
  await events.nth(23).waitFor();
  await person.press('Publish and move 22 events');
  await person.sees('22 events have moved to it.');
  const { items } = await server.call('GET', '/v1/events');
  assert.deepEqual(items.filter(({ seats }) => seats.total === 96).map(({ event_id }) => event_id), [cancelled, sold]);
});

test('a stadium is saved and published, and its changes take few elements', async (t) => {
  const server = await Server.start(t);
  await putChart(server, 'metalist', STADIUM);
  const { person, designer } = await arriveAtDesigner(t, server, {}, 'metalist');
  await designer.evaluate(({ editor }) => editor.select(editor.design.value.sections.slice(0, 2).flatMap(({ rows }) => rows).flatMap(({ seats }) => seats.map(({ seat_id }) => seat_id))));
  const removed = (await designer.selection()).length;
  await designer.press('Delete');
  await saveStatus(person, 'Saved');
  await person.press('Publish…');
  await person.sees(`Removed: ${removed.toLocaleString('en-GB')} seats`);
  assert.ok((await person.page.locator('dialog *').count()) < 200);
  await person.press('Publish');
  await person.sees('New events get this version.');
  assert.equal((await server.call('GET', '/v1/charts')).items[0].seats, 39_616 - removed);
});

test('the preview is the buyers’ map, also on a phone', async (t) => {
  const server = await Server.start(t);
  const [stalls, balcony] = PLAYHOUSE.sections;
  await server.call('PUT', '/v1/charts/playhouse', { ...PLAYHOUSE, sections: [{ ...stalls, floor: 'Ground', display_name: MARKUP }, { ...balcony, floor: 'Upstairs' }], areas: [{ ...PLAYHOUSE.areas[0], floor: 'Ground' }] });
  const { person } = await arriveAtDesigner(t, server, { device: PHONE });
  await person.inspect('publish-phone-bar');
  await person.press('Preview as a buyer');
  const preview = person.page.locator('.preview-phone');
  await preview.locator('[data-state=ready]').waitFor();
  await preview.getByRole('combobox', { name: 'Floor' }).selectOption('Upstairs');
  const map = preview.locator('#map');
  const [x, y] = await map.evaluate((/** @type {any} */ element) => {
    const { view, chart } = element.seatMap;
    const [seat, { left, top, width }] = [chart.indexOf('G-7'), element.getBoundingClientRect()];
    const at = view.toScreen(chart.x[seat], chart.y[seat]);
    return [left + (at.x * width) / 375, top + (at.y * width) / 375];
  });
  await person.page.touchscreen.tap(x, y);
  await preview.getByRole('log').getByText(/Balcony \(Upstairs\), row G, seat 7/).waitFor();
  assert.deepEqual(await preview.evaluate((/** @type {HTMLElement} */ phone) => [phone.offsetWidth, phone.offsetHeight, phone.getBoundingClientRect().bottom < innerHeight]), [375, 667, true]);
  await person.inspect('publish-preview');
  await preview.locator('[data-key=list]').click();
  await preview.getByRole('button', { name: /more.*Pit/i }).click();
  await preview.getByRole('log').getByText('one place').waitFor();
});
