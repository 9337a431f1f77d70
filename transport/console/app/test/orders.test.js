import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, FORMULA, loseResponse, MARKUP, Person, PHONE, sell, Server, until } from './support/index.js';

const CASH = { payment: { method: 'cash' }, seller: 'till 1' };

const notNow = (route) => route.fulfill({ status: 429, contentType: 'application/problem+json', json: { status: 429, code: 'test', detail: 'not now', outcome: 'not_applied' } });

/** Repeats a write whose response was lost, and meets `notNow`, which says nothing about the first attempt. */
async function pressInVain(clerk, button) {
  const turnedAway = clerk.page.waitForResponse((response) => response.status() === 429 && !response.url().endsWith('/preview'));
  await clerk.press(button);
  await turnedAway;
  await clerk.sees('The server did not confirm this.');
}

/** An event whose tickets have a fee of 2 EUR, and whose orders one of 1.50. */
async function start(t) {
  const server = await Server.start(t, { flags: ['--payments', 'sandbox,cash,card'] });
  const settings = {
    ticket_types: { child: { Stalls: euros(20), Balcony: euros(10), Standing: euros(5) } },
    ticket_type_info: { child: { display_name: 'Child' } },
    fees: { service: { per: 'ticket', amount: euros(2) }, handling: { per: 'booking', amount: euros(1.5) } },
  };
  const { event_id } = await createEvent(server, settings);
  const read = (booking) => server.call('GET', `/v1/bookings/${booking.booking_id}`);
  return { server, event_id, settings, read };
}

/** Waits until the list has these orders, in this order. @param {Person} person */
function lists({ page }, ...bookings) {
  return until(`the orders ${bookings.map((b) => b.code)}`, async () => String(await page.locator('.orders-code').allTextContents()) === String(bookings.map((b) => b.code)));
}

/** @param {Person} person @param {string} seatId */
async function clickSeat({ page }, seatId) {
  const position = await page.locator('.map-canvas').evaluate((/** @type {any} */ { seatMap: { chart, view } }, id) => view.toScreen(chart.x[chart.indexOf(id)], chart.y[chart.indexOf(id)]), seatId);
  await page.locator('.map-canvas').click({ position });
}

test('one box finds orders, in an event and over all events', async (t) => {
  const { server, event_id } = await start(t);
  const clerk = await Person.arrive(t, server, { role: 'box-office', venues: ['playhouse'] });
  await clerk.inspectLoadingAndFailed('orders-list', '/orders', /\/v1\/bookings\?/);
  await clerk.sees('No orders yet');
  await clerk.inspect('orders-list-empty');

  const lear = await createEvent(server, { name: MARKUP, event_date: '2030-05-02' });
  const elsewhere = await createEvent(server, { venue_id: 'arena' });
  const ada = await sell(server, { event_id, seat_ids: ['A-3', 'A-4'], areas: [{ area_id: 'pit', quantity: 2 }] }, { buyer_name: 'Ada Müller', email: 'ada@example.org', order_reference: 'W-17' });
  const odd = await sell(server, { event_id, seat_ids: ['F-1'] }, { ...CASH, buyer_name: FORMULA, order_reference: MARKUP });
  const bo = await sell(server, { event_id: lear.event_id, seat_ids: ['A-3'] }, { buyer_name: 'Bo Mueller' });
  await sell(server, { event_id: elsewhere.event_id, seat_ids: ['A-3'] }, { buyer_name: 'Cy Müller' });
  await server.call('DELETE', `/v1/bookings/${odd.booking_id}`);

  await clerk.open('/orders');
  await lists(clerk, bo, odd, ada);
  await clerk.sees('Hamlet');
  await clerk.inspect('orders-list');
  await clerk.fill({ Show: 'To pay out' });
  await lists(clerk, odd);
  await clerk.fill({ Show: 'All orders', 'Search orders': 'MULL' });
  await lists(clerk, bo, ada);
  await clerk.follow(bo.code);
  await clerk.sees(`Order ${bo.code}`);
  await clerk.page.goBack();
  await lists(clerk, bo, ada);

  await clerk.open(`/events/${event_id}/orders`);
  await lists(clerk, odd, ada);
  await clerk.inspect('orders-event');
  const { text: csv } = await clerk.download('Export CSV');
  assert.ok(csv.includes(`'${FORMULA}`) && csv.includes('Ada Müller') && !csv.includes('Bo Mueller'), csv);
  assert.equal((await clerk.download('Export XLSX')).name, 'orders.xlsx');
  assert.equal((await clerk.download('Export ledger')).name, 'ledger.xlsx');
  assert.match((await clerk.download('Export for programs')).text, /^booking_id,/);
  await clerk.fill({ 'Search orders': 'row a seat 4' });
  await lists(clerk, ada);
  await clerk.fill({ 'Search orders': odd.code.toLowerCase() });
  await lists(clerk, odd);
  await clerk.fill({ 'Search orders': 'nobody' });
  await clerk.sees('No orders match');

  const { items: [{ ticket }] } = await server.call('GET', `/v1/bookings/${ada.booking_id}/tickets`);
  await clerk.fill({ 'Search orders': ticket });
  await clerk.page.keyboard.press('Enter');
  await clerk.sees(`Order ${ada.code}`);
});

test('a long list renders only the orders in sight, and leaves room for the others', async (t) => {
  const { server, event_id } = await start(t);
  const seats = [...'ABCDEFGH'].flatMap((row) => Array.from({ length: 12 }, (_, i) => `${row}-${i + 1}`));
  const oldest = await sell(server, { event_id, seat_ids: [seats[0]] });
  await Promise.all(seats.slice(1).map((seat) => sell(server, { event_id, holder_id: seat, seat_ids: [seat] })));
  const clerk = await Person.arrive(t, server, { role: 'box-office', venues: ['playhouse'] });
  await clerk.open('/orders');
  const list = clerk.page.locator('.table');
  await until('the oldest order', async () => {
    await list.evaluate((element) => element.scrollTo(0, element.scrollHeight));
    return list.getByText(oldest.code).isVisible();
  });
  await clerk.inspect('orders-list-long');

  const rows = list.locator('tbody tr:not(.gap)');
  const { height } = await rows.first().boundingBox();
  assert.ok(await rows.count() < seats.length / 2);
  assert.ok(await list.evaluate((element) => element.scrollHeight) > 0.6 * seats.length * height); // the height of a row is estimated until it is rendered
});

test('a clerk corrects, moves, reissues and refunds a cash sale, and pays out', async (t) => {
  const { server, event_id, read } = await start(t);
  const sold = await sell(server, { event_id, seat_ids: ['F-1', 'F-2'], areas: [{ area_id: 'pit', quantity: 1 }] }, { ...CASH, buyer_name: 'Ada', names: { 'F-1': MARKUP } });
  const clerk = await Person.arrive(t, server, { role: 'box-office', name: 'Olive' });
  await clerk.inspectLoadingAndFailed('orders-page', `/orders/${sold.booking_id}`, /\/v1\/bookings\/\w+\?/);

  await clerk.openDialog('Edit');
  await clerk.fill({ Name: 'Ada Lovelace', 'E-mail': 'ada@example.org', Note: FORMULA, Pit: 'Charles' });
  await clerk.inspect('orders-edit');
  await clerk.press('Save');
  await clerk.sees('Details changed');
  let now = await read(sold);
  assert.deepEqual([now.buyer_name, now.email, now.metadata, now.tickets.map((ticket) => ticket.name)], ['Ada Lovelace', 'ada@example.org', { note: FORMULA }, [MARKUP, undefined, 'Charles']]);

  await sell(server, { event_id, seat_ids: ['B-5'] });
  await clerk.openDialog('Move or change');
  await clerk.sees('Sold 3');
  await clickSeat(clerk, 'G-7');
  await clerk.sees('→ Balcony, row G, seat 7');
  await clerk.sees('The price stays the same.');
  await clerk.fill({ 'New seat for Balcony, row F, seat 1': 'b5' });
  await clerk.sees('Not available: Stalls, row B, seat 5.');
  await clerk.fill({ 'New seat for Balcony, row F, seat 1': 'b4', 'Type for Pit': 'Child', Reason: 'a pillar' });
  await clerk.sees('The buyer pays 5.00 EUR more.');
  await clerk.press('Card');
  await clerk.inspect('orders-move');
  await clerk.press('Change tickets');
  await clerk.sees('a pillar');
  now = await read(sold);
  assert.deepEqual(now.tickets.map((ticket) => [ticket.seat_id ?? ticket.area_id, ticket.ticket_type]), [['B-4', undefined], ['F-2', undefined], ['pit', 'child']]);
  assert.deepEqual(now.ledger.entries.map((e) => [e.method, e.seller, e.amount]), [['cash', 'till 1', 7250], ['card', 'Olive', 500]]);

  await clerk.openDialog('Reissue');
  await clerk.fill({ 'All tickets': false, Pit: true, Reason: 'lost' });
  await clerk.inspect('orders-reissue');
  await clerk.press('Reissue');
  await clerk.sees('lost');
  assert.deepEqual((await read(sold)).tickets.map((ticket, i) => ticket.ticket_id === now.tickets[i].ticket_id), [true, true, false]);

  await server.call('POST', '/v1/checkins', { event_id, ticket: now.tickets[1].ticket_id, door: 'North' });
  await clerk.page.reload();
  await clerk.openDialog('Refund');
  await clerk.sees('Cancels 3 tickets and refunds 77.50 EUR.');
  await clerk.fill({ Keep: 'An amount', 'Amount to keep': '80' });
  await clerk.sees('At most 77.50 EUR can be kept.');
  await clerk.fill({ 'Stalls, row B, seat 4': false, Keep: 'The fees', Reason: 'ill' });
  await clerk.sees('Cancels 2 tickets and refunds 30.00 EUR.');
  await clerk.sees('1 of these tickets has already been checked in.');
  await clerk.inspect('orders-refund');
  await clerk.press('Refund');
  await clerk.sees('Give the buyer');
  await clerk.inspect('orders-payout');
  await clerk.fill({ Method: 'Cash' });
  await clerk.press('Record payout');
  await clerk.page.locator('.orders-history').getByText('Paid out').waitFor();
  const { ledger, seat_ids } = await read(sold);
  assert.deepEqual([seat_ids, ledger.refunded, ledger.kept, ledger.owed], [['B-4'], 3000, 400, 0]);
  assert.ok(ledger.entries.filter((e) => e.type === 'refund').every((e) => e.paid_out_by === 'Olive' && e.paid_out_with === 'cash'));
  assert.match(await clerk.page.getByRole('table', { name: 'Ledger entries' }).locator('tfoot').innerText(), /Net\s+47\.50 EUR/);
  assert.deepEqual(await clerk.page.locator('.orders-history p:has(strong)').allInnerTexts(), [
    'Sold by till 1', 'Details changed by Olive', 'Seats or types changed by Olive', 'Reissued by Olive', 'Checked in at North', 'Tickets cancelled by Olive', 'Paid out by Olive',
  ]);
  await clerk.inspect('orders-page');
  assert.ok((await server.call('GET', '/v1/audit')).items.some((entry) => entry.name === 'Olive' && entry.reason === 'ill'), 'the audit log names who did it');
  await clerk.follow('Till');
  for (const text of ['5.00 EUR taken', '30.00 EUR paid out']) await clerk.sees(text);

  await clerk.page.goBack();
  await clerk.openDialog('Correct payment');
  await clerk.fill({ Reason: 'wrong button' });
  await clerk.inspect('orders-tender');
  await clerk.press('Change to card');
  await clerk.sees('Payment method corrected');
  await clerk.openDialog('Return kept money');
  await clerk.fill({ Amount: '3', Reason: 'a regular' });
  await clerk.inspect('orders-kept');
  await clerk.press('Refund');
  await clerk.sees('Give the buyer');
  await clerk.page.keyboard.press('Escape');
  await clerk.sees('3.00 EUR to pay out');
  await clerk.inspect('orders-owed');
  const corrected = await read(sold);
  assert.deepEqual([corrected.payment_method, corrected.ledger.kept, corrected.owed.amount], ['card', 100, 300]);
});

test('the second of two clerks is stopped', async (t) => {
  const { server, event_id, read } = await start(t);
  const sold = await sell(server, { event_id, seat_ids: ['A-1', 'A-2'] }, { buyer_name: 'Ada' });
  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  await clerk.open(`/orders/${sold.booking_id}`);
  await clerk.openDialog('Edit');
  await server.call('PATCH', `/v1/bookings/${sold.booking_id}`, { buyer_name: 'Bo' });
  await clerk.fill({ Name: 'Cy' });
  await clerk.press('Save');
  await clerk.sees('Somebody else has changed this order');
  await clerk.press('Cancel');

  await clerk.openDialog('Refund');
  await clerk.sees('Cancels 2 tickets and refunds 85.50 EUR.');
  await server.call('POST', `/v1/bookings/${sold.booking_id}/cancel`, { seat_ids: ['A-1'] });
  await clerk.fill({ Reason: 'ill' });
  await clerk.press('Refund');
  await clerk.sees('Somebody else has changed this order');
  const now = await read(sold);
  assert.deepEqual([now.buyer_name, now.status], ['Bo', 'booked']);
});

test('tickets are exchanged for another event, also if a step fails', async (t) => {
  const { server, event_id, settings, read } = await start(t);
  const lear = await createEvent(server, { ...settings, name: 'King Lear', event_date: '2030-05-02', waiting_room: { max_active: 1, new_per_minute: 1 } });
  const claim = { event_id, seat_ids: ['F-1'], areas: [{ area_id: 'pit', quantity: 1, ticket_types: { child: 1 } }] };
  const sold = await sell(server, claim, { ...CASH, buyer_name: 'Ada', names: { 'F-1': 'Ada', 'pit#1': 'Byron' } });
  const clerk = await Person.arrive(t, server, { role: 'box-office', name: 'Olive' });
  await clerk.open(`/orders/${sold.booking_id}`);
  await clerk.openDialog('Another event');
  await clerk.fill({ 'New event': 'lear' });
  await clerk.page.getByRole('option', { name: /King Lear/ }).click();
  await clerk.fill({ 'New seat for Balcony, row F, seat 1': 'A 1', 'New seat for Pit': 'pit', Reason: 'a wedding' });
  await clerk.sees('The buyer pays 15.00 EUR more.');
  await clerk.sees('Cancels 2 tickets');
  await clerk.inspect('orders-exchange');

  await clerk.page.route(/\/cancel$/, notNow);
  await clerk.press('Exchange tickets');
  await clerk.sees('Not now.');
  await clerk.sees('the old ones are not refunded yet');
  await clerk.page.unroute(/\/cancel$/);
  await clerk.press('Exchange tickets');
  await clerk.sees('Exchanged from');

  const { items } = await server.call('GET', `/v1/bookings?event_id=${lear.event_id}`);
  assert.deepEqual(items.map((b) => [b.buyer_name, b.metadata.exchanged_from, b.ledger.net, b.seller]), [['Ada', sold.code, 5050, 'Olive']]);
  assert.deepEqual(items[0].tickets.map((ticket) => [ticket.seat_id ?? ticket.area_id, ticket.name, ticket.ticket_type]), [['A-1', 'Ada', undefined], ['pit', 'Byron', 'child']]);
  const { status, ledger } = await read(sold);
  assert.deepEqual([status, ledger.net, ledger.owed], ['cancelled', 0, 0]);
});

test('an exchange whose sale was not confirmed is finished, and not made again', async (t) => {
  const { server, event_id, settings, read } = await start(t);
  const lear = await createEvent(server, { ...settings, name: 'King Lear', event_date: '2030-05-02' });
  const sold = await sell(server, { event_id, seat_ids: ['F-1'] }, CASH);
  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  clerk.expected.push(/ERR_FAILED/);
  await clerk.open(`/orders/${sold.booking_id}`);
  await clerk.openDialog('Another event');
  await clerk.fill({ 'New event': 'lear' });
  await clerk.page.getByRole('option', { name: /King Lear/ }).click();
  await clerk.fill({ 'New seat for Balcony, row F, seat 1': 'pit', Reason: 'a wedding' });
  await clerk.sees('The buyer gets 10.00 EUR back.');

  await clerk.page.route(/\/v1\/bookings$/, loseResponse);
  await clerk.press('Exchange tickets');
  await clerk.sees('The server did not confirm this.');
  const choices = await clerk.page.getByLabel('New seat for').count();
  await clerk.page.unrouteAll();
  await clerk.page.route(/\/v1\/bookings(\/.*\/preview)?$/, notNow);
  await pressInVain(clerk, 'Exchange tickets');
  await clerk.page.unrouteAll();
  await clerk.press('Exchange tickets');
  await clerk.sees('Exchanged from');

  assert.equal((await server.call('GET', `/v1/bookings?event_id=${lear.event_id}`)).items.length, 1);
  assert.equal(choices, 0, 'the seats cannot be changed while they may be sold');
  const { status, ledger } = await read(sold);
  assert.deepEqual([status, ledger.net, ledger.owed], ['cancelled', 0, 0]);
});

test('a rejection after a lost response does not make the next attempt a new request', async (t) => {
  const { server, event_id, read } = await start(t);
  const sold = await sell(server, { event_id, seat_ids: ['F-1'] });
  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  clerk.expected.push(/ERR_FAILED/);
  await clerk.open(`/orders/${sold.booking_id}`);
  await clerk.openDialog('Refund');
  await clerk.fill({ Reason: 'ill' });
  await clerk.sees('refunds 28.50 EUR');
  const keys = new Set();
  clerk.page.on('request', (request) => request.url().endsWith('/cancel') && keys.add(request.headers()['idempotency-key']));
  await clerk.page.route(/\/cancel$/, loseResponse);
  await clerk.press('Refund');
  await clerk.sees('The server did not confirm this.');
  await clerk.page.unrouteAll();
  await clerk.page.route(/\/cancel$/, notNow);
  await pressInVain(clerk, 'Refund');
  await clerk.page.unrouteAll();
  await clerk.press('Refund');
  await clerk.sees(/The order is cancelled|Somebody else/);
  assert.deepEqual([keys.size, (await read(sold)).ledger.refunded], [1, 2850]);
});

test('each kind of order offers only what can be done with it', async (t) => {
  const { server, event_id, settings, read } = await start(t);
  const lear = await createEvent(server, { ...settings, name: 'King Lear', event_date: '2030-05-02' });
  const season = await sell(server, { items: [{ event_id, seat_ids: ['A-1'] }, { event_id: lear.event_id, seat_ids: ['A-1'] }] }, { buyer_name: MARKUP });
  const listed = await sell(server, { event_id, seat_ids: ['B-1', 'B-2'], holder_id: 'bo' }, { buyer_name: 'Bo', email: 'bo@example.org' });
  await server.call('POST', `/v1/bookings/${listed.booking_id}/resale`, { seat_ids: ['B-2'] });
  await until('the capture', async () => (await read(season)).payment_status === 'captured');
  await server.call('POST', `/v1/bookings/${season.booking_id}/disputes`, { dispute_id: 'd1', status: 'open', reason: 'not recognised' });
  const { items: [imported] } = await server.call('POST', '/v1/bookings/import', { items: [{ event_id: lear.event_id, seat_ids: ['C-1'], order_reference: '77', amount: euros(30) }] });
  const clerk = await Person.arrive(t, server, { role: 'box-office', device: PHONE });
  const offers = async (person, booking) => {
    await person.open(`/orders/${booking.booking_id}`);
    await person.page.locator('.orders-history').waitFor();
    return person.page.locator('main button').allInnerTexts();
  };

  assert.deepEqual(await offers(await Person.arrive(t, server, { role: 'viewer' }), listed), []);
  const stranger = await Person.arrive(t, server, { role: 'box-office', venues: ['arena'] });
  await stranger.open(`/orders/${listed.booking_id}`);
  await stranger.sees('There is nothing here');

  assert.deepEqual(await offers(clerk, season), ['Print tickets', 'Reissue', 'Refund', 'Edit']);
  await clerk.inspect('orders-phone-season');
  await clerk.openDialog('Refund');
  await clerk.sees('Cancels 2 tickets and refunds 0.00 EUR.');
  await clerk.sees('The payment is disputed.');

  await offers(clerk, listed);
  await clerk.openDialog('Move or change');
  await clerk.page.getByRole('application', { name: 'Seat map' }).waitFor();
  await clerk.inspect('orders-phone-move');
  await clerk.press('Cancel');
  await clerk.openDialog('Refund');
  await clerk.sees('Cancels 2 tickets and refunds 85.50 EUR.');
  await clerk.fill({ 'Also the ticket that is listed for resale': false, Reason: 'ill' });
  await clerk.sees('Cancels 1 ticket and refunds 42.00 EUR.');
  await clerk.press('Refund');
  await clerk.sees('This order has no valid tickets.');
  assert.deepEqual((({ status, ledger }) => [status, ledger.refunded, ledger.for_resale])(await read(listed)), ['booked', 4200, 4200]);

  await server.call('POST', '/v1/erasures', { holder_id: 'bo' });
  await until('the erasure', async () => !(await read(listed)).email);
  await offers(clerk, listed);
  await clerk.sees('No name or e-mail address is stored.');

  await server.call('POST', `/v1/events/${lear.event_id}/cancel`, { reason: 'storm' });
  await until('the refund', async () => (await read(imported)).ledger.owed > 0);
  assert.deepEqual(await offers(clerk, imported), ['Pay out', 'Edit']);
  await clerk.inspect('orders-phone-cancelled');
  await clerk.openDialog('Pay out');
  await clerk.press('Record payout');
  await clerk.sees('The payout of 30.00 EUR is recorded.');
  assert.deepEqual((await read(imported)).ledger.entries.map((e) => [e.state, e.paid_out_with]), [['succeeded', undefined], ['succeeded', undefined]]);
  await clerk.open('/orders');
  await clerk.sees(season.code);
  await clerk.inspect('orders-phone-list');
});
