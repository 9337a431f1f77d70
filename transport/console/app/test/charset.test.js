import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, Person, PHONE, Server } from './support/index.js';

const POLISH = { Charset: 'Central European (Windows-1250)' };

/** Saves text whose only accent is ż in Windows-1250. @param {string} text */
const inWindows1250 = (text) => Buffer.from(text.replaceAll('ż', '\xbf'), 'latin1');

for (const device of [undefined, PHONE]) {
  const size = device ? 'phone' : 'desktop';
  test(`each import asks for the charset of a file that is not UTF-8 (${size})`, async (t) => {
    const server = await Server.start(t);
    const { event_id } = await createEvent(server);
    const shop = await Person.arrive(t, server, { role: 'shop', device });

    const chart = 'section;row;seat\nLoża;A;1-4\n';
    await shop.open('/charts');
    await shop.follow('Upload a chart');
    await shop.upload('File', 'teatr.csv', chart);
    await shop.sees('Wheelchair places');
    assert.equal(await shop.page.getByLabel('Charset').count(), 0);
    await shop.upload('File', 'teatr.csv', inWindows1250(chart));
    await shop.sees('the text is not UTF-8');
    await shop.inspect(`charset-chart-asked-${size}`);
    await shop.fill({ Charset: 'Western European (Windows-1252)' });
    await shop.sees('Lo¿a');
    await shop.fill(POLISH);
    await shop.sees('Loża');
    await shop.inspect(`charset-chart-read-${size}`);
    await shop.press('Store chart');
    await shop.sees('Upload a new version');
    assert.equal((await server.call('GET', '/v1/charts/teatr')).sections[0].name, 'Loża');

    await shop.open(`/events/${event_id}/orders`);
    await shop.follow('Import');
    await shop.upload('File of orders', 'old.csv', inWindows1250('Order;Seat ID;Name\n1;A-1;Bożena\n'));
    await shop.sees('the text is not UTF-8');
    await shop.inspect(`charset-orders-asked-${size}`);
    await shop.fill(POLISH);
    await shop.sees('Bożena');
    await shop.inspect(`charset-orders-read-${size}`);
    await shop.press('Import 1 order');
    await shop.fill({ Reason: 'the old system' });
    await shop.press('Import');
    await shop.sees('1 order is imported.');
    assert.equal((await server.call('GET', `/v1/bookings?event_id=${event_id}`)).items[0].tickets[0].name, 'Bożena');

    await shop.open(`/events/${event_id}/prices`);
    await shop.press('Import a list');
    await shop.upload('File', 'gifts.csv', inWindows1250('code;percent;remark\nGIFT-K7Q4-XM2P;10;Loża\n'));
    await shop.sees('the text is not UTF-8');
    await shop.inspect(`charset-vouchers-asked-${size}`);
    await shop.fill(POLISH);
    await shop.sees('Loża');
    await shop.inspect(`charset-vouchers-read-${size}`);
    await shop.press('Import');
    await shop.sees('1 voucher added.');
  });
}
