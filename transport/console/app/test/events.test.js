import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, HAMLET, MARKUP, Person, PHONE, PLAYHOUSE, sell, Server, until } from './support/index.js';

const eventIds = async (server) => (await server.call('GET', '/v1/events')).items.map((event) => event.event_id);

test('an event is created unpublished, published and postponed', async (t) => {
  const server = await Server.start(t);
  await server.call('PUT', '/v1/charts/playhouse', PLAYHOUSE);
  const shop = await Person.arrive(t, server, { role: 'shop' });
  await shop.open('/events');
  await shop.follow('Create the first event');
  await shop.fill({ Name: MARKUP, Venue: 'Playhouse', Date: '2030-05-01', Time: '19:30', Stalls: '40', Balcony: '25,50', Standing: '0', 'Sale ends': 'Before the event', 'Minutes before': 30 });
  await shop.fill({ 'Most per buyer': 4, 'Keep unpublished for now': true, 'Use a waiting room': true, 'Admissions per minute': 60, 'Sale begins': '2030-01-10T10:00' });
  await shop.inspect('events-new');
  await shop.press('Create event');
  await shop.sees('Only staff can see this event.');
  const { name, prices, limits, timezone, onsale_at, offsale_at, waiting_room, unpublished } = await server.call('GET', `/v1/events/${HAMLET}`);
  assert.deepEqual([name, timezone, onsale_at, offsale_at, unpublished], [MARKUP, 'Europe/Berlin', '2030-01-10T09:00:00Z', '2030-05-01T17:00:00Z', true]);
  assert.deepEqual([prices, limits, waiting_room.new_per_minute], [{ Stalls: euros(40), Balcony: euros(25.5), Standing: euros(0) }, { per_holder: 4 }, 60]);

  await shop.press('Publish');
  await shop.sees('Open the buyers’ page');
  assert.equal((await server.request('GET', `/v1/events/${HAMLET}`, undefined, { Authorization: '' })).status, 200);
  await shop.press('Postpone');
  await shop.fill({ Date: '2030-05-20' });
  await shop.inspect('events-postpone');
  await shop.press('Postpone');
  await shop.sees('The event now begins on Mon, 20 May 2030'); // with the warning that the end of the sale has stayed
  await shop.press('Done');

  await shop.press('Delete event…');
  await shop.fill({ Reason: 'A test' });
  await shop.press('Delete event');
  await shop.sees('No events yet');
});

test('an event on another screen starts at the same time', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const admin = await Person.arrive(t, server);
  await admin.open(`/events/new?copy=${HAMLET}`);
  await admin.fill({ Date: '2030-05-01', 'Screen, room or vehicle': 'studio' });
  await admin.press('Create event');
  await admin.sees('The event is created.');
  await admin.sees('(studio)');
  assert.deepEqual(await eventIds(server), [HAMLET, `${HAMLET}~studio`]);
});

test('a new event has the time zone of its venue, and not that of the browser', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { timezone: 'America/Los_Angeles' });
  const admin = await Person.arrive(t, server);
  await admin.open('/events/new');
  await admin.fill({ Name: 'Lear', Date: '2099-05-02', Time: '19:30', Stalls: '40', Balcony: '25', Standing: '0' });
  await admin.press('Create event');
  await admin.sees('The event is created.');
  assert.equal((await server.call('GET', '/v1/events/playhouse:2099-05-02:19:30')).timezone, 'America/Los_Angeles');
});

test('copies for many dates skip those that exist, and can be retried', async (t) => {
  const server = await Server.start(t);
  const extras = { ticket_types: { child: { Stalls: euros(10) } }, fees: { service: { per: 'ticket', percent: 2.5 } }, checkout: { email: 'required' }, seat_prices: { 'A-1': euros(99) } };
  await createEvent(server, { ...extras, offsale_at: '2030-05-01 18:30' });
  const admin = await Person.arrive(t, server);
  admin.expected.push(/ERR_FAILED/);
  await admin.open(`/events/${HAMLET}`);
  await admin.follow('Copy to other dates');
  await admin.fill({ 'How often': 'Every week', 'First day': '2030-05-01', 'Last day': '2030-05-08', Wed: true, Sat: true });
  await admin.press('Add a time');
  await admin.fill({ 'Time 2': '15:00' });

  // The server creates the third event, but no response to it arrives.
  await admin.page.route('**/copy', async (route) => {
    const { event_date, show_time } = route.request().postDataJSON();
    if (event_date !== '2030-05-04' || show_time !== '15:00') return route.continue();
    await route.fetch({ headers: await route.request().allHeaders() });
    return route.abort();
  });
  await admin.press('Create 6 events');
  await admin.sees('it will not be done twice');
  assert.equal((await eventIds(server)).length, 3);
  await admin.inspect('events-many-interrupted');
  await admin.page.unroute('**/copy');
  await admin.press('Create 5 events');
  await admin.sees('5 of 6 created.');
  assert.equal(await admin.page.getByText('Skipped').count(), 1);
  assert.deepEqual(await eventIds(server), ['01', '04', '08'].flatMap((day) => [`playhouse:2030-05-${day}:15:00`, `playhouse:2030-05-${day}:19:30`]));
  const copy = await server.call('GET', '/v1/events/playhouse:2030-05-08:15:00');
  assert.deepEqual({ ...copy, ...extras, offsale_at: '2030-05-08T12:00:00Z' }, copy);
});

test('the end of a sale follows the start', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { offsale_at: '2030-05-01 18:30' });
  const admin = await Person.arrive(t, server);
  await admin.open(`/events/${HAMLET}/settings`);
  await admin.fill({ 'Or minutes before the start': -15, Time: '20:00' });
  await admin.press('Save settings');
  await admin.sees('Saved.');
  const { offsale_at, offsale_before_seconds } = await server.call('GET', `/v1/events/${HAMLET}`);
  assert.deepEqual([offsale_at, offsale_before_seconds], ['2030-05-01T18:15:00Z', -900]);
});

test('a cancellation states its refunds first', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const card = await sell(server, { event_id: HAMLET, seat_ids: ['A-1', 'A-2'] });
  await sell(server, { event_id: HAMLET, areas: [{ area_id: 'pit', quantity: 3 }] });
  await server.call('POST', '/v1/bookings/import', { items: [{ event_id: HAMLET, seat_ids: ['F-1'], order_reference: 'old-1', amount: euros(20) }] });
  const admin = await Person.arrive(t, server);
  await admin.inspectLoadingAndFailed('events-overview', `/events/${HAMLET}`, /\/v1\/events\/[^/]+$/);
  await admin.sees('145.00 EUR');
  await admin.inspect('events-overview');
  await admin.press('Cancel event…');
  await admin.sees('Refunds 3 orders, 145.00 EUR');
  await admin.sees('125.00 EUR is refunded by the payment provider.');
  await admin.sees('20.00 EUR must be paid out by you');
  await admin.fill({ Reason: MARKUP });
  await admin.inspect('events-cancel');

  await admin.fill({ 'Cancel and refund all orders': false });
  await admin.press('Cancel event');
  await admin.sees('6 tickets have not been refunded.');
  assert.equal((await server.call('GET', `/v1/bookings/${card.booking_id}`)).status, 'booked');
  await admin.press('Refund all orders…');
  await admin.fill({ Reason: 'No other date' });
  await admin.press('Refund all orders');
  await admin.sees('2 of 3 done');
  await admin.sees('20.00 EUR still to pay out.');
  assert.equal((await server.call('GET', `/v1/bookings/${card.booking_id}`)).ledger.refunded, 8000);
  await admin.inspect('events-cancelled');
  await admin.follow('Show orders');
  await admin.page.getByRole('table').getByText('To pay out').visible().waitFor();
  assert.equal(await admin.page.getByRole('table').getByText('Cancelled').visible().count(), 1);
});

test('staff who are limited to some events are offered nothing that covers whole venues', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  const shop = await Person.arrive(t, server, { role: 'shop' });
  // Only an application that embeds the server has such callers.
  await shop.page.route('**/v1/caller', async (route) => route.fulfill({ json: { ...(await (await route.fetch()).json()), events: [HAMLET] } }));
  await shop.page.route('**/v1/charts?*', (route) => route.abort());
  await shop.open('/events');
  await shop.page.reload();
  await shop.fill({ 'Search events': 'nothing has this' });
  await shop.sees('No events match');
  assert.equal(await shop.page.getByRole('link', { name: /^(Till|Reports|Charts|Venues)$/ }).count(), 0);
});

test('the list has only the events of one’s venues, and a viewer can only look', async (t) => {
  const server = await Server.start(t);
  await createEvent(server);
  await createEvent(server, { name: MARKUP, venue_id: 'studio', unpublished: true });
  await createEvent(server, { name: 'Last winter', event_date: '2020-01-05' });
  await createEvent(server, { name: 'Last summer', event_date: '2020-07-05' });
  await createEvent(server, { name: 'The rival’s', venue_id: 'arena' });
  await sell(server, { event_id: HAMLET, areas: [{ area_id: 'pit', quantity: 34 }] });
  const viewer = await Person.arrive(t, server, { role: 'viewer', venues: ['playhouse', 'studio'] });
  const shows = (...names) => until(names.join(), async () => (await viewer.page.getByRole('table').getByRole('link').allTextContents()).join() === names.join());
  await viewer.open('/events');
  await shows('Hamlet', MARKUP);
  await viewer.sees('34 of 136');
  await viewer.inspect('events-list');
  await viewer.fill({ Status: 'Unpublished' });
  await shows(MARKUP);
  await viewer.fill({ Status: 'Any status', Dates: 'Past' });
  await shows('Last summer', 'Last winter');
  await viewer.fill({ Venue: 'studio' });
  await viewer.press('Show all events');
  await viewer.fill({ 'Search events': 'haml' });
  await shows('Hamlet');
  assert.equal(await viewer.page.getByText('New event').count(), 0);
  await viewer.follow('Hamlet');
  await viewer.sees('Open the buyers’ page');
  assert.equal(await viewer.page.getByText(/Manage|Settings|Cancel event/).count(), 0);
});

test('the forms fit a phone', async (t) => {
  const server = await Server.start(t);
  await createEvent(server, { ticket_types: { child: {}, student: {} }, vouchers: { SUMMER: { percent: 10 } } });
  const admin = await Person.arrive(t, server, { device: PHONE });
  for (const [name, path, text] of [['overview', `/events/${HAMLET}`, 'Manage'], ['prices', `/events/${HAMLET}/prices`, 'Save prices'], ['new', '/events/new', 'Balcony']]) {
    await admin.open(path);
    await admin.sees(text);
    await admin.inspect(`events-${name}-phone`);
  }
});
