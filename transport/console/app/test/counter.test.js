import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, DESKTOP, euros, loseResponse, MARKUP, Person, PHONE, readQrCode, sell, Server, until } from './support/index.js';

const TYPES = { ticket_types: { child: { Stalls: euros(20), Balcony: euros(12.5) }, comp: { Stalls: euros(0) } }, reserved_types: { comp: {} }, ticket_type_info: { child: { display_name: 'Child' }, comp: { display_name: 'Complimentary' } } };

/** Opens the counter of a new event on a server without the sandbox, unless `flags` say otherwise. @param {any} t @param {object} [settings] @param {any} [options] */
async function open(t, settings = {}, { flags = ['--payments', 'cash,card'], ...arrival } = {}) {
  const server = await Server.start(t, { flags });
  const { event_id } = await createEvent(server, settings);
  const person = await Person.arrive(t, server, { role: 'box-office', name: 'Olga', ...arrival });
  const { page } = person;
  await page.addInitScript(() => (window.print = () => document.documentElement.setAttribute('data-printed', '')));
  const path = `/events/${event_id}/counter`;
  await person.open(path);
  return {
    server, person, page, event_id, path,
    /** Types text, and presses keys such as Enter. @param {string[]} keys */
    async type(...keys) {
      for (const key of keys) await (/^(Enter|Escape|Tab|Arrow\w+|Alt\+\w)$/.test(key) ? page.keyboard.press(key) : page.keyboard.type(key));
    },
    ready: () => page.locator('.counter-grid input:focus').waitFor(),
    bookings: async () => (await server.call('GET', `/v1/bookings?event_id=${event_id}`)).items,
    held: async () => (await server.call('GET', `/v1/events/${event_id}`)).seats.held,
  };
}

test('customers are served by keyboard alone, past a waiting room and a limit per holder', async (t) => {
  const { server, person, page, event_id, type, ready, bookings } = await open(t, {
    ...TYPES, name: MARKUP, waiting_room: { max_active: 1, new_per_minute: 1 }, limits: { per_holder: 5 }, allow_guessable: true, vouchers: { TEN: { percent: 10 } },
    fees: { desk: { per: 'booking', amount: euros(1), display_name: 'Booking fee' } },
  });
  await ready();
  await person.inspect('counter-empty');
  await type('2', 'ArrowRight', '1', 'ArrowDown', '1', 'ArrowLeft', 'ArrowDown', '1', 'v', 'nope');
  await person.sees('This event has no such voucher.');
  await page.keyboard.press('Control+a');
  await type('ten');
  await person.sees('115.75 EUR'); // (2 × 40 + 20 + 12.50 + 15) × 0.9 + 1
  await person.inspect('counter-basket');
  await type('Enter', 'Enter');
  await person.sees(/Held for \d+:\d\d/);
  await type('Enter');
  await person.sees('Enter the cash that you have received.');
  await type('100', 'Enter');
  await person.sees('That is 15.75 EUR too little.');
  await type('120', 'd', MARKUP, 'Tab', 'ada@example.org');
  await person.sees('Change: 4.25 EUR');
  await person.inspect('counter-pay');
  await type('Enter', 'Enter');
  await person.sees('Sold 5 tickets');
  await person.sees('4.25 EUR');
  await person.inspect('counter-sold');

  const [first, ...others] = await bookings();
  assert.deepEqual([first.amount, first.payment_method, first.seller, first.buyer_name, first.email, others], [euros(115.75), 'cash', 'Olga', MARKUP, 'ada@example.org', []]);
  assert.deepEqual(first.tickets.map((one) => `${one.category} ${one.ticket_type ?? ''}`.trim()).sort(), ['Balcony child', 'Stalls', 'Stalls', 'Stalls child', 'Standing']);

  for (const [index, [paper, label]] of [['sheet', 'A4 or Letter'], ['roll', '80 mm receipt roll']].entries()) {
    await person.fill({ Paper: label });
    await page.locator('.counter-result').focus();
    await type('p');
    await page.locator(`html[data-printed] .print-on-${paper}`).waitFor({ state: 'attached' });
    const pdf = (await page.pdf({ preferCSSPageSize: true })).toString('latin1');
    const widths = [...pdf.matchAll(/MediaBox \[0 0 ([\d.]+)/g)].map(([, points]) => Math.round((Number(points) / 72) * 25.4));
    assert.deepEqual(widths, paper === 'roll' ? [80, 80, 80, 80, 80] : [216, 216]);
    await page.setViewportSize({ width: paper === 'roll' ? 272 : 700, height: 800 }); // the paper within its margins
    await page.emulateMedia({ media: 'print' });
    assert.equal(await page.getByRole('navigation').count(), 0);
    const ticket = page.locator('.print-ticket').nth(index);
    for (const text of [MARKUP, first.code, 'Stalls, row', 'EUR', '1 May 2030']) assert.ok((await ticket.innerText()).includes(text), text);
    const scanned = readQrCode(await ticket.screenshot());
    assert.equal((await server.call('POST', '/v1/checkins', { ticket: scanned, event_id })).seat_id, first.tickets[index].seat_id);
    await person.screenshot(`counter-${paper}`);
    await page.emulateMedia({ media: null });
  }

  await page.setViewportSize(DESKTOP.viewport);
  await type('n');
  await ready();
  await type('s', 'e1-2', 'Enter', 'Enter');
  await person.sees('To pay: 81.00 EUR');
  await type('k', 'T-77', 'Enter');
  await person.sees('Sold 2 tickets');
  const second = (await bookings()).find((one) => one.payment_method === 'card');
  assert.deepEqual([second.seat_ids, second.payment_id], [['E-1', 'E-2'], 'T-77']);
});

test('a lost response sells once, and an abandoned sale holds nothing', async (t) => {
  const { server, person, page, type, ready, bookings, held } = await open(t);
  person.expected.push(/net::ERR_FAILED/);
  await ready();
  await type('2', 'Enter');
  await person.sees('To pay: 80.00 EUR');
  await page.reload();
  await person.sees('To pay: 80.00 EUR');
  assert.equal(await held(), 2);
  await type('Escape');
  await ready();
  assert.equal(await held(), 0);

  await person.intercept('**/v1/counter/reservations', loseResponse);
  await type('Enter');
  await person.sees('The server did not confirm this.');
  assert.equal(await held(), 0);
  await page.unroute('**/v1/counter/reservations');
  await type('Enter');
  await person.sees('To pay: 80.00 EUR');

  await person.intercept('**/v1/bookings', loseResponse);
  await person.intercept('**/v1/reservations/*', (route) => route.abort());
  await type('100', 'Enter');
  await person.sees('The server did not confirm this.');
  await page.unrouteAll();
  await type('Escape'); // the person gives up, but the sale was made
  await person.sees('Sold 2 tickets');
  await person.sees('20.00 EUR');
  assert.equal((await bookings()).length, 1);

  await type('n');
  await ready();
  await type('3', 'Enter');
  await person.sees('To pay: 120.00 EUR');
  await person.follow('Events');
  await until('the release', async () => (await held()) === 0);

  const short = await createEvent(server, { event_date: '2030-05-02', hold_seconds: 2 });
  await person.open(`/events/${short.event_id}/counter`);
  await ready();
  await type('1', 'Enter');
  await person.sees('The hold has expired');
  await person.inspect('counter-expired');
  await type('Escape');
  await ready();
});

test('while the server does not respond, the clerk is told to wait and not to enter the sale again', async (t) => {
  const { person, page, type, ready, bookings } = await open(t);
  /** Presses keys, and keeps the request that they cause waiting until the clerk is told. @param {string} url @param {string[]} keys @param {RegExp} text */
  async function waitsFor(url, keys, text) {
    /** @type {PromiseWithResolvers<void>} */
    const { promise: released, resolve: release } = Promise.withResolvers();
    await person.intercept(url, (route) => released.then(() => route.continue()));
    await type(...keys);
    await person.sees(text);
    await person.inspectAlsoNarrow(`counter-waiting-${keys[0]}`);
    release();
    await page.getByText(text).waitFor({ state: 'detached' });
  }
  await ready();
  await waitsFor('**/v1/counter/reservations', ['2', 'Enter'], /Still waiting for the server to hold the seats/);
  await person.sees('To pay: 80.00 EUR');
  await waitsFor('**/v1/bookings', ['100', 'Enter'], /Still waiting for the server.*Do not enter it again/);
  await person.sees('Sold 2 tickets');
  assert.equal((await bookings()).length, 1);
});

test('house seats are sold only deliberately, and taken seats are named', async (t) => {
  const { server, person, page, event_id, type, ready, bookings } = await open(t, { ...TYPES, unpublished: true, channels: { fans: { key: 'open sesame', seat_ids: ['B-1'] } } }, { flags: [] });
  const blocks = async () => (await server.call('GET', `/v1/events/${event_id}/blocks`)).items;
  await server.call('POST', `/v1/events/${event_id}/seats`, { action: 'block', seat_ids: ['A-1', 'A-2'], reason: MARKUP, until: '2030-04-01T12:00:00Z' });
  const before = await blocks();
  await ready();
  await person.sees('This event is unpublished.');
  await type('s', 'Z9', 'Enter');
  await person.sees('There is no seat “Z9”.');
  await person.fill({ Seats: 'a1' });
  await type('Enter', 'Alt+m');
  await person.sees(`Blocked: ${MARKUP}`);
  await type('Enter');
  await person.sees('Some of these seats are not on general sale.');
  await page.locator('canvas').first().waitFor();
  await person.inspect('counter-house-seats');
  await type('Alt+h', 'Enter');
  await person.sees('To pay: 40.00 EUR');
  await type('Escape');
  await ready();
  assert.deepEqual(await blocks(), before);

  await person.sees(`Blocked: ${MARKUP}`);
  await person.fill({ 'Ticket type of Stalls, row A, seat 1': 'Complimentary' });
  await type('h', 'Enter');
  await person.sees('Nothing to pay');
  await person.inspect('counter-free');
  await type('f', 'Enter');
  await person.sees('Sold 1 ticket');
  await type('n');
  await ready();
  await type('s', 'b1', 'Enter', 'Alt+h', 'Enter');
  await person.sees('To pay: 40.00 EUR');
  await type('50,-', 'e', 'Enter'); // the exact amount replaces one that cannot be read
  await person.sees('Sold 1 ticket');
  assert.deepEqual((await bookings()).map(({ tickets: [one] }) => [one.seat_id, one.ticket_type]).sort(), [['A-1', 'comp'], ['B-1', undefined]]);

  await type('n');
  await ready();
  await type('s', 'c5', 'Enter');
  await sell(server, { event_id, seat_ids: ['C-5'] });
  await type('Enter');
  await person.sees(/Not available: Stalls, row C, seat 5\. Available nearby: Stalls/);
  await type('Escape', '13');
  await person.sees('There are not that many available seats side by side.');
  await type('a');
  await person.sees('520.00 EUR');
});

test('the server, and not the clock of the browser, says whether the block of a house seat is over', async (t) => {
  const { server, person, page, event_id, path, type, ready } = await open(t);
  const blocks = async () => (await server.call('GET', `/v1/events/${event_id}/blocks`)).items;
  const block = (seat, ms) => server.call('POST', `/v1/events/${event_id}/seats`, { action: 'block', seat_ids: [seat], reason: 'press', until: new Date(Date.now() + ms).toISOString() });
  async function abandon(seat, meanwhile = async () => {}) {
    await ready();
    await type('s', seat, 'Enter');
    await person.sees('Blocked: press');
    await type('Alt+h', 'Enter');
    await person.sees('To pay: 40.00 EUR');
    await meanwhile();
    await type('Escape');
    await ready();
  }
  await block('A-1', 3_600_000);
  const before = await blocks();
  await page.clock.setSystemTime(Date.now() + 7_200_000);
  await person.open(path);
  await abandon('a1');
  assert.deepEqual(await blocks(), before);

  await block('A-2', 3_600_000);
  await page.clock.setSystemTime(Date.now());
  await person.open(path);
  // The server gets an end that has passed, so the test need not wait for one.
  await abandon('a2', async () => void await person.intercept(/\/seats$/, (route) => {
    const body = route.request().postDataJSON();
    return route.continue(body?.until ? { postData: { ...body, until: '2020-01-01T00:00:00Z' } } : {});
  }));
  assert.deepEqual(await blocks(), before);
});

test('on a phone, the counter asks what the checkout asks', async (t) => {
  const checkout = { name: 'required', ticket_names: 'required', terms_url: 'https://example.org/terms' };
  const { person, ready, bookings } = await open(t, { ...TYPES, checkout }, { device: PHONE });
  await ready();
  await person.fill({ 'Pit, Standard': 1 });
  await person.sees('Total for 1 ticket');
  await person.inspect('counter-phone');
  await person.press('Hold seats');
  await person.press('Exact amount');
  await person.fill({ Name: 'Ada', 'Name for Pit 1': 'Bo' });
  await person.press('Complete sale');
  await person.sees('The customer must accept the terms.');
  await person.inspect('counter-phone-pay');
  await person.fill({ 'The customer accepts the terms': true });
  await person.press('Complete sale');
  await person.sees('Sold 1 ticket');
  const [booking] = await bookings();
  assert.deepEqual([booking.buyer_name, booking.tickets[0].name, booking.accepted_terms], ['Ada', 'Bo', [checkout.terms_url]]);
});

test('the counter says why it cannot sell', async (t) => {
  const { server, person, page, event_id, path } = await open(t, { onsale_at: '2030-01-01 10:00' });
  await person.sees('The sale begins on 1 Jan 2030, 10:00');
  await person.inspect('counter-closed');
  await person.inspectLoadingAndFailed('counter', path, /v1\/counter$/);
  await server.call('POST', `/v1/events/${event_id}/cancel`, { reason: 'flood' });
  await page.reload();
  await person.sees('This event is cancelled');

  await (await open(t, {}, { flags: ['--payments', 'sandbox'] })).person.sees('This server takes neither cash nor cards');
});
