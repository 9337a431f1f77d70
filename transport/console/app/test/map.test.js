import assert from 'node:assert/strict';
import { test } from 'node:test';
import { colourAt, createEvent, MARKUP, Person, PHONE, PLAYHOUSE, putChart, sell, Server, STADIUM, until } from './support/index.js';

/** A server with an event, and helpers for its map. @param {import('node:test').TestContext} t */
async function stage(t) {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const path = `/v1/events/${event_id}`;
  return {
    server, event_id, path,
    tab: `/events/${event_id}/map`,
    change: (body) => server.call('POST', `${path}/seats`, body, { 'Idempotency-Key': crypto.randomUUID() }),
    hold: (seat_id, more = {}) => server.call('POST', '/v1/reservations', { event_id, holder_id: 'bob', seat_ids: [seat_id], ...more }),
    blocks: async () => (await server.call('GET', `${path}/blocks`)).items,
  };
}

/** Returns where a seat is in the window. @param {Person} person @param {string} seatId */
function placeOf({ page }, seatId) {
  return page.locator('.map-canvas').evaluate((/** @type {any} */ element, id) => {
    element.scrollIntoView({ block: 'nearest' });
    const { chart, view } = element.seatMap;
    const [seat, box] = [chart.indexOf(id), element.getBoundingClientRect()];
    const { x, y } = view.toScreen(chart.x[seat], chart.y[seat]);
    return { x: box.x + x, y: box.y + y, pitch: view.pitch };
  }, seatId);
}

/** @param {Person} person @param {string} seatId */
async function click(person, seatId) {
  const { x, y } = await placeOf(person, seatId);
  await person.page.mouse.click(x, y);
}

/** Draws around a rectangle of seats. @param {Person} person @param {string} first @param {string} last */
async function lasso(person, first, last) {
  const [a, b] = [await placeOf(person, first), await placeOf(person, last)];
  const [left, top, right, bottom] = [a.x - a.pitch / 2, a.y - a.pitch / 2, b.x + a.pitch / 2, b.y + a.pitch / 2];
  const { mouse } = person.page;
  await mouse.move(left, top);
  await mouse.down();
  for (const [x, y] of [[right, top], [right, bottom], [left, bottom]]) await mouse.move(x, y, { steps: 2 });
  await mouse.up();
}

/** Waits until the selection is this. @param {Person} person @param {string} amount */
const selects = ({ page }, amount) => page.getByRole('region', { name: 'Selection' }).getByText(amount, { exact: true }).waitFor();

/** Returns the colour of the pixel beside a seat's middle, once the map is painted. @param {Person} person @param {string} seatId */
async function colourOf(person, seatId) {
  const { x, y, pitch } = await placeOf(person, seatId);
  return String(await colourAt(person.page, x, y + pitch * 0.26));
}

test('staff select seats, block them until a time, assign others to a channel, and release them', async (t) => {
  const { server, event_id, tab, hold, blocks } = await stage(t);
  await sell(server, { event_id, seat_ids: ['A-3'] });
  const staff = await Person.arrive(t, server, { role: 'box-office' });
  await staff.inspectLoadingAndFailed('map', tab, /\/v1\/charts\//);
  await staff.sees('Everything is on general sale');
  await staff.sees('Sold 1');
  await staff.inspect('map-empty');

  await click(staff, 'E-12');
  await selects(staff, '1 seat');
  await click(staff, 'E-12');
  await staff.press('Category');
  await click(staff, 'B-5');
  await selects(staff, '60 seats');
  await staff.press('Section');
  await click(staff, 'G-5');
  await selects(staff, '96 seats');
  await staff.press('Clear');
  await staff.press('Lasso');
  await lasso(staff, 'A-1', 'B-4');
  await selects(staff, '8 seats');
  await staff.fill({ 'Places to select in Pit': 10 });
  await staff.inspect('map-selection');
  await staff.press('Block');
  await staff.sees('1 seat is held or sold, and stays as it is.');
  await staff.fill({ Reason: MARKUP, Ends: '2030-04-30T18:00' });
  await staff.inspect('map-block');
  await staff.page.route(/\/seats$/, async (route) => route.continue(await hold('B-4').then(() => undefined)), { times: 1 }); // a buyer is quicker
  await staff.press('Block');
  await staff.sees('Blocked 6 seats and 10 standing places.');
  const blocked = { seat_ids: ['A-1', 'A-2', 'A-4', 'B-1', 'B-2', 'B-3'], areas: [{ area_id: 'pit', quantity: 10, taken: 0 }], reason: MARKUP, until: '2030-04-30T18:00:00+02:00' };
  assert.deepEqual(await blocks(), [blocked]);
  assert.ok((await server.call('GET', '/v1/audit')).items.some((entry) => entry.name === 'box-office' && entry.reason === MARKUP), 'the audit log names who did it');
  await staff.sees('30 of 40 available');

  await staff.press('Row');
  await click(staff, 'F-7');
  await staff.press('Assign to a channel');
  await staff.fill({ 'Channel name': 'fans', Key: 'open sesame' });
  await staff.inspect('map-assign');
  await staff.press('Assign');
  await staff.sees('Channel fans');
  await staff.fill({ Section: 'Balcony', Row: 'G', 'Seat numbers': '1-2, 9' });
  await staff.page.keyboard.press('Enter');
  await selects(staff, '3 seats');
  await staff.press('Assign to a channel');
  await staff.press('Assign');
  await staff.sees('15 seats in Balcony');
  await hold('G-9', { channel_key: 'open sesame' });
  await staff.sees('In a channel 14');
  await staff.inspect('map-blocks');

  await staff.press('Select fans');
  await selects(staff, '15 seats');
  await staff.press('Release');
  await staff.press('Release');
  await staff.sees('Released 14 seats.');
  await staff.press(`Release ${MARKUP}`);
  await staff.fill({ 'Places in Pit': 4 });
  await staff.inspect('map-release');
  await staff.press('Release');
  await staff.sees('Released 6 seats and 4 standing places.');
  assert.deepEqual(await blocks(), [{ seat_ids: ['G-9'], channel: 'fans' }, { ...blocked, seat_ids: [], areas: [{ area_id: 'pit', quantity: 6, taken: 0 }] }]);
});

test('a viewer tells seats apart, sees a block end, and finds the order of a seat', async (t) => {
  const { server, event_id, tab, change, hold } = await stage(t);
  await change({ action: 'block', seat_ids: ['A-1'], reason: 'camera' });
  await hold('C-1');
  const booking = await sell(server, { event_id, seat_ids: ['D-1', 'D-2'] }, { buyer_name: MARKUP, email: 'ada@example.org' });
  const viewer = await Person.arrive(t, server, { role: 'viewer' });
  await viewer.open(tab);
  await viewer.sees('Blocked 1');
  await change({ action: 'allot', seat_ids: ['B-1'], channel: 'fans', channel_key: 'open sesame' });
  await viewer.sees('In a channel 1');
  await until('five looks', async () => {
    const colours = new Set();
    for (const row of 'ABCDE') colours.add(await colourOf(viewer, `${row}-1`));
    return colours.size === 5;
  });

  await change({ action: 'block', seat_ids: ['H-1', 'H-2'], reason: 'for a moment', until: new Date(Date.now() + 4000).toISOString() });
  await viewer.sees('for a moment');
  await viewer.page.getByText('for a moment').waitFor({ state: 'detached' });
  await viewer.sees('Blocked 1');

  await click(viewer, 'D-2');
  await viewer.sees('Stalls, row D, seat 2');
  await viewer.sees(booking.code);
  assert.equal(await viewer.page.getByRole('button', { name: /^(Block|Release|Assign)/ }).count(), 0);
  assert.equal(await viewer.page.getByRole('spinbutton').count(), 0);
  await viewer.inspect('map-order');

  const calm = await colourOf(viewer, 'C-1');
  await viewer.press('Heat');
  for (let i = 0; i < 20; i++) await server.request('POST', '/v1/reservations', { event_id, holder_id: `rival-${i}`, seat_ids: ['C-1'] });
  await until('the heat', async () => (await colourOf(viewer, 'C-1')) !== calm);
  await viewer.inspect('map-heat');
  await viewer.follow('Open order');
  await viewer.page.waitForURL(`**/orders/${booking.booking_id}`);
});

test('on a phone, the map follows its event to another chart', async (t) => {
  const { server, path, tab, change } = await stage(t);
  await change({ action: 'allot', seat_ids: ['A-1', 'A-2'], areas: [{ area_id: 'pit', quantity: 5 }], channel: 'fan-club', channel_key: 'open sesame', reason: 'presale', until: '2030-04-01T10:00' });
  const staff = await Person.arrive(t, server, { role: 'box-office', device: PHONE });
  await staff.open(tab);
  await staff.sees('Available 94');
  const { x, y } = await placeOf(staff, 'H-6');
  await staff.page.touchscreen.tap(x, y);
  await selects(staff, '1 seat');
  await staff.inspect('map-phone');
  await server.call('PUT', '/v1/charts/stalls', { ...PLAYHOUSE, sections: PLAYHOUSE.sections.slice(0, 1) });
  await server.call('POST', `${path}/chart`, { chart_id: 'stalls' });
  await staff.sees('Available 58');
  await staff.sees('Nothing is selected.');
});

test('all of a stadium is selected and blocked', async (t) => {
  const server = await Server.start(t);
  await putChart(server, 'metalist', STADIUM);
  const { event_id } = await server.call('POST', '/v1/events', { venue_id: 'metalist', chart_id: 'metalist', event_date: '2030-05-01', name: 'Cup final' });
  const staff = await Person.arrive(t, server, { role: 'box-office' });
  await staff.open('/events');
  await staff.follow('Cup final');
  await staff.follow('Map');
  await staff.sees('Available 39,616');
  await staff.press('Category');
  await click(staff, 'west-1-1-1');
  await staff.page.locator('.map-amount').waitFor();
  await staff.press('Assign to a channel');
  await staff.fill({ 'Channel name': 'sponsors' });
  await staff.press('Assign');
  await staff.sees('Channel sponsors');
  await staff.press('Section');
  await click(staff, 'east-24-17-11');
  await staff.inspect('map-stadium');
  await staff.press('Select 39,616 seats');
  await selects(staff, '39,616 seats');
  await staff.press('Block');
  await staff.fill({ Reason: 'behind closed doors' });
  await staff.press('Block');
  await staff.sees('Blocked 39,616 seats.');
  await staff.sees('39,616 seats in');
  assert.equal((await server.call('GET', `/v1/events/${event_id}`)).seats.blocked, 39_616);
  await staff.inspect('map-stadium-blocked');
});
