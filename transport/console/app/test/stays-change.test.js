import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, loseResponse, Person, putChart, sell, Server, until } from './support/index.js';

const INN = {
  categories: [{ name: 'double' }, { name: 'suite' }],
  sections: [{ name: 'Rooms', rows: [{ name: '1', seats: ['suite', 'double', 'double', 'double'].map((category, x) => ({ seat_id: `r${x + 1}`, number: `${x + 1}`, category, x, y: 0 })) }] }],
  areas: [{ area_id: 'twin', name: 'Twin', category: 'double', capacity: 2 }, { area_id: 'loft', name: 'Loft', category: 'suite', capacity: 2 }],
};
const room = (number) => `Rooms, row 1, seat ${number}`;

/** Opens an inn from 1 through 8 May. `night(3)` is the id of 3 May. @param {import('node:test').TestContext} t */
async function openInn(t) {
  const server = await Server.start(t, { flags: ['--payments', 'sandbox', '--payments', 'cash'] });
  await putChart(server, 'inn', INN);
  for (let day = 1; day <= 8; day++) {
    await server.call('POST', '/v1/events', { venue_id: 'inn', chart_id: 'inn', series: 'inn', event_date: `2030-05-0${day}`, prices: { double: euros(100), suite: euros(180) } });
  }
  const night = (day) => `inn:2030-05-0${day}`;
  const clerk = await Person.arrive(t, server, { name: 'Olga' });
  return { server, clerk, night, stay: (first, last, places) => sell(server, { event_id: night(first), through: first < last ? night(last) : undefined, ...places }) };
}

/** @param {Person} clerk */
async function changeDates(clerk, { booking_id }, ends) {
  await clerk.open(`/orders/${booking_id}`);
  await clerk.openDialog('Change dates');
  for (const [label, id] of Object.entries(ends)) await clerk.page.getByLabel(label).selectOption(id);
}

/** Confirms the dialog, and returns the order's tickets as "3:r2". @param {Person} clerk */
async function confirm(clerk, { booking_id }) {
  await clerk.press('Change dates');
  await clerk.page.locator('dialog[open]').waitFor({ state: 'detached' });
  const { tickets } = await clerk.server.call('GET', `/v1/bookings/${booking_id}`);
  return tickets.map(({ event_id, seat_id, area_id, ticket_type }) => [Number(event_id.slice(-2)), seat_id ?? area_id, ticket_type].filter(Boolean).join(':')).sort().join(' ');
}

/** @param {Person} clerk */
const choices = (clerk, place) => clerk.page.getByLabel(`Instead of ${place}`).locator('option');

test('a stay whose room is taken gets another, on the dates that the clerk chooses', async (t) => {
  const { clerk, night, stay } = await openInn(t);
  const order = await stay(2, 3, { seat_ids: ['r2', 'r3'] });
  await stay(5, 5, { seat_ids: ['r2'] });
  await changeDates(clerk, order, { 'Last date': night(5) });
  await choices(clerk, room(2)).first().waitFor({ state: 'attached' });
  await clerk.sees(/not available on Sun\D+5/);
  assert.deepEqual(await choices(clerk, room(2)).allTextContents(), [`${room(2)} (not available)`, `${room(4)} · double`, `${room(1)} · suite`, 'Twin', 'Loft']);
  await clerk.inspectAlsoNarrow('stay-room-taken');

  await clerk.fill({ [`Instead of ${room(2)}`]: `${room(1)} · suite` });
  await clerk.sees('The buyer pays 560.00 EUR more.');
  await clerk.fill({ 'Use another place': 'On the dates that stay, too' });
  await clerk.sees('The buyer pays 720.00 EUR more.');
  await clerk.fill({ 'Use another place': 'Only where the order’s own is taken' });
  await clerk.sees('The buyer pays 480.00 EUR more.');
  await clerk.inspectAlsoNarrow('stay-other-room');
  assert.equal(await confirm(clerk, order), '2:r2 2:r3 3:r2 3:r3 4:r2 4:r3 5:r1 5:r3');
});

test('one of two rooms of a type gets another type of room', async (t) => {
  const { clerk, night, stay } = await openInn(t);
  const order = await stay(1, 2, { counts: { twin: 2 } });
  await stay(6, 6, { counts: { twin: 1 } });
  await changeDates(clerk, order, { 'First date': night(5) });
  const [first, second] = [0, 1].map((i) => clerk.page.getByLabel('Instead of Twin').nth(i));
  assert.equal(await first.locator('option:checked').textContent(), 'Keep Twin');
  assert.equal(await second.locator('option:checked').textContent(), 'Twin (not available)');
  await second.selectOption('loft');
  await clerk.sees('The buyer pays 160.00 EUR more.');
  assert.equal(await confirm(clerk, order), '5:loft 5:twin 6:loft 6:twin');
});

test('a refunded night can be put back, and the history has one line for each change', async (t) => {
  const { server, clerk, night, stay } = await openInn(t);
  const order = await stay(2, 4, { seat_ids: ['r2'] });
  await server.call('POST', `/v1/bookings/${order.booking_id}/cancel`, { event_ids: [night(3)] });
  await changeDates(clerk, order, {});
  const gap = clerk.page.getByLabel(/^Add Fri\D+3/);
  await gap.waitFor();
  await clerk.inspectAlsoNarrow('stay-gap');
  assert.equal(await clerk.page.locator('dialog[open]').getByRole('alert').count(), 0);
  await gap.check();
  await clerk.sees('The buyer pays 100.00 EUR more.');

  // The console retries by itself when the response is lost.
  clerk.expected.push(/ERR_FAILED/);
  await clerk.page.route(/\/move$/, loseResponse, { times: 1 });
  assert.equal(await confirm(clerk, order), '2:r2 3:r2 4:r2');
  await server.call('POST', `/v1/bookings/${order.booking_id}/move`, { event_id: night(5), through: night(8), seats: { r2: 'r3' }, payment: { method: 'sandbox' } });
  await clerk.open(`/orders/${order.booking_id}`);
  const lines = clerk.page.locator('.orders-history li');
  await lines.filter({ hasText: 'seat 3' }).waitFor();
  const texts = (await lines.allInnerTexts()).map((text) => text.replace(/\s+/g, ' '));
  assert.equal(texts.length, 4, texts.join('\n'));
  assert.match(texts[1], /Tickets cancelled.* Fri\D+3\D+2030: Rooms, row 1, seat 2 100\.00 EUR refunded/);
  assert.match(texts[2], /by Olga Before: Thu\D+2\D+2030: .*seat 2 · Sat\D+4\D+2030: .*seat 2 After: Thu\D+2\D+Sat\D+4\D+2030: .*seat 2 100\.00 EUR paid/);
  assert.match(texts[3], /Before: Thu\D+2\D+Sat\D+4\D+2030: .*seat 2 After: Sun\D+5\D+Wed\D+8\D+2030: .*seat 3 100\.00 EUR paid/);
  await clerk.sees(`No longer valid: ${room(2)} on 3 dates`);
  await clerk.inspectAlsoNarrow('stay-history');
});

test('a single night becomes a stay, past a cancelled event and one that is not on sale', async (t) => {
  const { server, clerk, night, stay } = await openInn(t);
  const order = await stay(2, 2, { seat_ids: ['r2'] });
  await server.call('POST', `/v1/events/${night(3)}/cancel`, { reason: 'Flood' });
  await server.call('PATCH', `/v1/events/${night(5)}`, { onsale_at: '2030-04-01T10:00:00Z' });
  await changeDates(clerk, order, { 'Last date': night(4) });
  await clerk.sees(/^Fri\D+3\D+2030 is cancelled, so the order will not include it\.$/);
  await clerk.sees('The buyer pays 100.00 EUR more.');
  await clerk.page.getByLabel('Last date').selectOption(night(5));
  await clerk.sees('One of the new dates is not on sale.');
  await clerk.inspectAlsoNarrow('stay-cancelled-event');
  await clerk.fill({ 'Add dates that are not on sale': true });
  await clerk.sees('The buyer pays 200.00 EUR more.');
  assert.equal(await confirm(clerk, order), '2:r2 4:r2 5:r2');
});

test('an override that was agreed for one room does not apply to another', async (t) => {
  const { server, clerk, night, stay } = await openInn(t);
  const order = await stay(2, 2, { seat_ids: ['r2'] });
  await stay(3, 3, { seat_ids: ['r2'] });
  await server.call('PATCH', `/v1/events/${night(3)}`, { onsale_at: '2030-04-01T10:00:00Z' });
  await changeDates(clerk, order, { 'Last date': night(3) });
  const override = clerk.page.getByLabel('Add dates that are not on sale');
  await override.check();
  await clerk.fill({ [`Instead of ${room(2)}`]: `${room(1)} · suite` });
  await clerk.sees('One of the new dates is not on sale.');
  assert.equal(await override.isChecked(), false);
  await override.check();
  await clerk.sees('The buyer pays 180.00 EUR more.');
  assert.equal(await confirm(clerk, order), '2:r2 3:r1');
});

test('an order is partly cancelled only while it lacks a night or a room', async (t) => {
  const { server, clerk, night, stay } = await openInn(t);
  const order = await stay(2, 4, { seat_ids: ['r2', 'r3'] });
  const path = `/v1/bookings/${order.booking_id}`;
  async function hasBadge(text) {
    for (const screen of [`/orders/${order.booking_id}`, '/orders']) {
      await clerk.open(screen);
      await clerk.page.locator('.orders-badges').getByText(text, { exact: true }).filter({ visible: true }).waitFor();
    }
  }
  await server.call('POST', `${path}/cancel`, { event_ids: [night(3)] });
  await hasBadge('Partly cancelled');
  await changeDates(clerk, order, {});
  await clerk.page.getByLabel(/^Add Fri\D+3/).check();
  await clerk.sees('The buyer pays 200.00 EUR more.');
  await confirm(clerk, order);
  await hasBadge('Paid');

  const { tickets } = await server.call('GET', path);
  await server.call('POST', `${path}/cancel`, { ticket_ids: tickets.filter(({ seat_id }) => seat_id === 'r3').map(({ ticket_id }) => ticket_id) });
  await hasBadge('Partly cancelled');
});

test('the cancellation of an event is one line of the history, with its reason and its refund', async (t) => {
  const { server, clerk, night, stay } = await openInn(t);
  const [long, short, later] = [await stay(2, 4, { seat_ids: ['r2'] }), await stay(3, 3, { seat_ids: ['r1'] }), await stay(6, 6, { seat_ids: ['r1'] })];
  async function changesOf({ booking_id }) {
    await until('the refund', async () => (await server.call('GET', `/v1/bookings/${booking_id}`)).ledger.refunded > 0);
    await clerk.open(`/orders/${booking_id}`);
    const lines = clerk.page.locator('.orders-history li > div');
    await lines.first().waitFor();
    return (await lines.allInnerTexts()).slice(1).map((text) => text.replace(/\s+/g, ' '));
  }
  await server.call('POST', `/v1/events/${night(3)}/cancel`, { reason: 'Flood' });
  assert.deepEqual(await changesOf(long), ['Event cancelled 100.00 EUR refunded Flood']);
  assert.deepEqual(await changesOf(short), ['Event cancelled 180.00 EUR refunded Flood']);
  await clerk.inspectAlsoNarrow('stay-history-event-cancelled');

  // A refund by staff is a change of its own.
  await server.call('POST', `/v1/events/${night(6)}/cancel`, { reason: 'Fire', refund: false });
  await server.call('POST', `/v1/bookings/${later.booking_id}/cancel`, {});
  assert.deepEqual(await changesOf(later), ['Event cancelled Fire', 'Order cancelled by test 180.00 EUR refunded']);
});

test('on a server without keys, a refund by staff is not taken for that of a cancelled event', async (t) => {
  const server = await Server.start(t, { keys: false, flags: ['--payments', 'sandbox'] });
  const { event_id } = await createEvent(server);
  const { booking_id } = await sell(server, { event_id, seat_ids: ['A-1'] });
  await server.call('POST', `/v1/events/${event_id}/cancel`, { reason: 'Fire', refund: false });
  await server.call('POST', `/v1/bookings/${booking_id}/cancel`, {}, { 'Usher-Reason': 'She has asked' });
  const clerk = await Person.arrive(t, server);
  await clerk.open(`/orders/${booking_id}`);
  await clerk.page.locator('.orders-history li').filter({ hasText: /Order cancelled.*She has asked/ }).waitFor();
});

test('a longer journey gets the fare of its new ends on all legs', async (t) => {
  const server = await Server.start(t, { flags: ['--payments', 'sandbox', '--payments', 'cash'] });
  const fare = (amount) => ({ Stalls: euros(amount) });
  const legs = [];
  for (const [i, ticket_types] of [{ AC: fare(10), AD: fare(9) }, { AC: fare(10), AD: fare(9) }, { AD: fare(9) }].entries()) {
    legs.push((await createEvent(server, { name: 'Bus', series: 'bus', show_time: `10:1${i}`, ticket_types })).event_id);
  }
  const order = await sell(server, { event_id: legs[0], through: legs[1], seats: [{ seat_id: 'A-1', ticket_type: 'AC' }] });
  const clerk = await Person.arrive(t, server);
  await changeDates(clerk, order, { 'Last date': legs[2] });
  await clerk.sees('A new date does not offer this ticket type.');
  await clerk.fill({ 'Type for Stalls, row A, seat 1': 'AD' });
  await clerk.sees('The buyer pays 7.00 EUR more.');
  assert.equal(await confirm(clerk, order), '10:A-1:AD 11:A-1:AD 12:A-1:AD');
});
