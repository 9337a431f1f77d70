import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, FORMULA, MARKUP, Person, PHONE, sell, Server } from './support/index.js';

/** Its headers are in a language that the server does not know. */
const FILE = `Tilaukset

Tilaus;Paikka;Nimi;Hinta;Status;Product;${MARKUP}
1001;A-1;Åsa Öberg;40,00;paid;Adult;${FORMULA}
1001;A-2;Åsa Öberg;20,50;paid;Child;
1002;;Päivi;15,00;on hold;Floor;
1003;Z-9;Eero;40,00;paid;Adult;
1004;B-1;Aino;40,00;paid;Adult;
1005;B-2;Onni;40,00;cancelled;Adult;
`;

/** @param {Person} person @param {string} name @param {Buffer} buffer */
const choose = (person, name, buffer) => person.upload('File of orders', name, buffer, 'application/octet-stream');

test('a file is mapped, previewed and imported, and can be imported again', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  await sell(server, { event_id, seat_ids: ['B-1'] });
  const imported = async () => (await server.call('GET', `/v1/bookings?event_id=${event_id}`)).items.filter((b) => b.imported);
  const clerk = await Person.arrive(t, server, { role: 'box-office' });
  await clerk.open(`/events/${event_id}/orders`);
  await clerk.follow('Import');
  await clerk.sees('File of orders');
  await clerk.inspect('orders-import-empty');

  await choose(clerk, 'photo.csv', Buffer.from('just a note'));
  await clerk.sees('This is not a table of orders.');
  async function map() {
    await choose(clerk, 'tilaukset.csv', Buffer.from(FILE, 'latin1'));
    await clerk.fill({ Charset: 'Western European (Windows-1252)' });
    await clerk.sees('Say which column has the order number');
    await clerk.sees('Åsa Öberg · Päivi · Eero');
    await clerk.fill({ 'Read Tilaus as': 'Order number', 'Read Paikka as': 'Seat id', 'Read Nimi as': 'Name', 'Read Hinta as': 'Price of each ticket' });
    await clerk.sees('Lines with “on hold”');
  }
  await map();
  await clerk.inspect('orders-import-questions');
  assert.doesNotMatch(await clerk.page.locator('main').innerText(), /--\w/);
  const answers = { 'Lines with “on hold”': 'Import these lines', 'Lines with “Floor”': 'Pit' };
  await clerk.fill(answers);
  await clerk.sees('75.50 EUR');
  await clerk.sees('Order 1004: seat B-1 is not available');
  await clerk.inspect('orders-import-preview');
  assert.deepEqual(await imported(), []);

  await clerk.press('Import 2 orders');
  await clerk.sees('Imports 3 tickets in 2 orders.');
  await clerk.fill({ Reason: 'the old system' });
  await clerk.inspect('orders-import-confirm');
  await clerk.press('Import');
  await clerk.sees('2 orders are imported.');
  await clerk.inspect('orders-import-result');
  assert.deepEqual((await imported()).map((b) => [b.order_reference, b.amount.amount, b.tickets.map((ticket) => `${ticket.seat_id ?? ticket.area_id} ${ticket.name}`)]), [
    ['1001', 6050, ['A-1 Åsa Öberg', 'A-2 Åsa Öberg']], ['1002', 1500, ['pit Päivi']],
  ]);

  await map();
  await clerk.fill(answers);
  await clerk.sees('They stay as they are');
  assert.ok(await clerk.page.getByRole('button', { name: 'Import', exact: true }).isDisabled());
  await clerk.follow('1001');
  await clerk.sees('Paid in another system');
  await clerk.sees(FORMULA);
  await clerk.inspect('orders-imported');
});

test('a workbook goes to the event that is chosen for it, and a viewer imports nothing', async (t) => {
  const server = await Server.start(t);
  const hamlet = await createEvent(server);
  const lear = await createEvent(server, { name: 'King Lear', event_date: '2030-05-02' });
  await sell(server, { event_id: hamlet.event_id, seat_ids: ['A-1', 'A-2'] }, { order_reference: 'W-1' });
  const workbook = Buffer.from(await (await server.request('GET', `/v1/bookings?event_id=${hamlet.event_id}&format=xlsx`)).arrayBuffer());
  const clerk = await Person.arrive(t, server, { role: 'box-office', device: PHONE });
  await clerk.open('/orders/import');
  await choose(clerk, 'bookings.xlsx', workbook);
  await clerk.sees('Their orders are left out'); // Hamlet has sold these seats
  await clerk.fill({ Event: 'lear' });
  await clerk.page.getByRole('option', { name: /King Lear/ }).click();
  await clerk.fill({ 'Read event_id as': 'Ignore' });
  await clerk.press('Import 1 order');
  await clerk.fill({ Reason: 'a copy' });
  await clerk.press('Import');
  await clerk.sees('1 order is imported.');
  await clerk.inspect('orders-import-phone');
  assert.deepEqual((await server.call('GET', `/v1/bookings?event_id=${lear.event_id}`)).items.map((b) => b.seat_ids), [['A-1', 'A-2']]);

  const viewer = await Person.arrive(t, server, { role: 'viewer' });
  await viewer.open('/orders');
  await viewer.sees('W-1');
  assert.equal(await viewer.page.getByRole('link', { name: 'Import' }).count(), 0);
});

for (const device of [undefined, PHONE]) {
  const size = device ? 'phone' : 'desktop';
  test(`what is assumed about a file is shown, and can be changed (${size})`, async (t) => {
    const server = await Server.start(t);
    const { event_id } = await createEvent(server);
    const shop = await Person.arrive(t, server, { role: 'shop', device });
    await shop.page.setViewportSize(device ? { width: 390, height: 780 } : { width: 1366, height: 768 });
    await shop.open(`/events/${event_id}/orders`);
    await shop.follow('Import');
    const unknown = [2, 3, 4, 5].map((n) => `${n};Z-${n};5,50;\n`).join('');
    await choose(shop, 'old.csv', Buffer.from(`Order;Seat ID;Price;Date\n1;A-1;1.200;30/11/2025\n${unknown}`));
    await shop.sees('was read as 1200.00 EUR');
    await shop.sees('3 more orders like it: 3, 4, 5');
    assert.deepEqual(await shop.page.locator('option:checked', { hasText: 'Detected' }).allTextContents(), ['Detected: EUR', 'Detected: Comma', 'Detected: Day first']);
    await shop.inspect(`orders-import-guesses-${size}`);
    await shop.fill({ Currency: 'USD', 'Decimal mark': 'Point' });
    await shop.sees('1.20 USD');
    await shop.sees('the amount is not converted');
    await shop.sees('3 more like it, in lines 4–6');

    await shop.open(`/events/${event_id}/prices`);
    await shop.press('Import a list');
    await shop.upload('File', 'gifts.csv', Buffer.from('code,Value\nGIFT-K7Q4-XM2P,1.200\n'), 'text/csv');
    await shop.sees('could change what a voucher is good for');
    await shop.inspect(`vouchers-import-question-${size}`);
    await shop.fill({ 'Read Value as': 'Amount' });
    await shop.sees('is ambiguous');
    await shop.fill({ 'Decimal mark': 'Comma' });
    await shop.sees('GIFT-K7Q4-XM2P (1,200.00 EUR)');
    await shop.inspect(`vouchers-import-preview-${size}`);
    await shop.press('Import');
    await shop.sees('1 voucher added.');
    assert.deepEqual((await server.call('GET', `/v1/events/${event_id}/vouchers`)).items[0].amount, { amount: 120_000, currency: 'EUR' });
  });
}
