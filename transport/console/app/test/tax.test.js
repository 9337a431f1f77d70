// Tax, waived fees and limited ticket types, from the counter to the reports.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, HAMLET, MARKUP, Person, sell, Server } from './support/index.js';

const vat = (percent) => ({ VAT: { percent, included: true } });
const COUNTER = `/events/${HAMLET}/counter`;

async function arrive(t, settings) {
  const server = await Server.start(t, { flags: ['--payments', 'cash,card,sandbox'] });
  await createEvent(server, settings);
  const person = await Person.arrive(t, server, { name: 'Olga' });
  const { page } = person;
  await page.addInitScript(() => (window.print = () => {}));
  /** Waits for a table's row with exactly this text. @param {string} name */
  const row = (name) => page.getByRole('row', { name, exact: true }).waitFor();
  return { server, person, page, row };
}

test('a counter sale has its fees and tax on the bill, the tickets, the order, the till and the report', async (t) => {
  const { person, page, row } = await arrive(t, {
    taxes: vat(7),
    fees: {
      Service: { per: 'ticket', amount: euros(1.5), taxes: vat(19) }, Desk: { per: 'booking', amount: euros(2), only: 'counter', taxes: vat(19) },
      Web: { per: 'ticket', amount: euros(9), only: 'online' }, Postage: { per: 'booking', amount: euros(4) },
    },
  });
  await person.open(COUNTER);
  await person.sees('26.50 EUR');
  await person.fill({ 'Balcony, Standard': 3 });
  await row('Total for 3 tickets 85.50 EUR');
  await person.keys('w');
  await row('Total for 3 tickets 75.00 EUR');
  await person.fill({ 'Waive Service': false, 'Waive Desk': false });
  for (const text of ['Total for 3 tickets 81.50 EUR', 'Postage Waived', 'Includes VAT 7% 4.92 EUR', 'Includes VAT 19% 1.04 EUR']) await row(text);
  assert.doesNotMatch(await page.locator('.counter').innerText(), /Web/);
  await person.inspectAlsoNarrow('tax-basket');
  for (const button of ['Hold seats', 'Exact amount', 'Complete sale']) await person.press(button);
  await person.sees('Sold 3 tickets');
  for (const text of ['Desk 2.00 EUR', 'Total for 3 tickets 81.50 EUR']) await row(text);
  await person.inspectAlsoNarrow('tax-sold');
  await person.fill({ Paper: '80 mm receipt roll' });
  await person.press('Print tickets');
  assert.equal(await page.locator('.print-tax').first().textContent(), 'Includes VAT 7%: 1.64 EUR · VAT 19%: 0.24 EUR');
  assert.equal((await page.pdf({ preferCSSPageSize: true })).toString('latin1').match(/MediaBox/g).length, 3);
  const order = await page.getByRole('link', { name: 'Open the order' }).getAttribute('href');
  await person.press('Next customer');
  assert.equal(await page.getByLabel('Waive Postage').isChecked(), false);

  await person.open(order.replace('/console', ''));
  await person.openDialog('Refund');
  await person.sees('The refund includes VAT 7%: 4.92 EUR · VAT 19%: 1.04 EUR');
  await person.fill({ Keep: 'The fees', Reason: 'Ill' });
  await person.sees(/The refund includes VAT 7%: 4.92 EUR$/);
  await person.inspectAlsoNarrow('tax-refund');
  await person.press('Refund');
  await person.sees('VAT 7%: -4.92 EUR');
  await page.reload();
  await row('Total 5.46 EUR 1.04 EUR');
  await person.sees('Waived fees: Postage');
  await person.inspectAlsoNarrow('tax-order');

  await person.open('/till'); // the refund is not paid out yet
  await person.sees('Includes VAT 7%: 4.92 EUR · VAT 19%: 1.04 EUR');
  await person.inspectAlsoNarrow('tax-till');
  await person.press('Close the till');
  await person.fill({ 'Counted cash': '81.50' });
  await person.press('Close the till');
  await person.sees('4.92 EUR on 70.08 EUR');
  await person.inspectAlsoNarrow('tax-closing');

  await person.open(`/events/${HAMLET}/report`);
  await person.sees('5.46 EUR before tax');
  await person.fill({ 'Sales by': 'Tax rate' });
  await row('VAT 19% included 5.46 EUR 1.04 EUR');
  await person.inspectAlsoNarrow('tax-report');
  assert.match((await person.download(page.getByRole('button', { name: 'CSV' }).first())).text, /VAT.*19.*1\.04/);

  await person.open('/operations/audit');
  await person.sees('Waived fees: Postage');
  await person.inspectAlsoNarrow('tax-audit');
});

test('the counter starts with the early bird while there are any, and says why a type cannot be sold', async (t) => {
  const stalls = (price) => ({ Stalls: euros(price) });
  const { server, person, page, row } = await arrive(t, {
    prices: { ...stalls(60), Balcony: euros(25), Standing: euros(15) }, taxes: { [MARKUP]: { percent: 8.875 } }, ticket_types: { early: stalls(49.5), late: stalls(10), crew: stalls(5) }, reserved_types: { crew: {} },
    ticket_type_info: { early: { display_name: 'Early bird', tickets: 3, preselect: true }, late: { from: '2030-05-01', preselect: true }, crew: { preselect: true } },
  });
  const focused = (label) => page.locator(`[aria-label="${label}"]:focus`).waitFor();
  await person.open(COUNTER);
  await focused('Stalls, Early bird');
  await person.sees('49.50 EUR + tax');
  assert.equal(await page.getByLabel('Stalls, late').count(), 0);
  await person.keys('4');
  await person.sees('Only 3 tickets of the type Early bird are left.');
  await person.fill({ 'Stalls, Early bird': 1, Seats: 'E1-3' });
  await person.keys('Enter');
  await row('Total for 4 tickets 227.00 EUR');
  assert.deepEqual(await page.locator('.counter-seats option:checked').allTextContents(), ['Early bird', 'Early bird', 'Standard']);
  await person.press(/^Remove .* 3$/);
  await row('Total for 3 tickets 161.67 EUR');
  await row(`${MARKUP} 8.875% 13.17 EUR`);
  await person.inspectAlsoNarrow('tax-early-bird');
  for (const button of ['Hold seats', 'Exact amount', 'Complete sale', 'Next customer']) await person.press(button);
  await focused('Stalls, Standard');
  assert.equal(await page.getByLabel('Stalls, Early bird').count(), 0);

  await person.fill({ 'Stalls, crew': 1 });
  await server.call('PATCH', `/v1/events/${HAMLET}`, { ticket_type_info: { crew: { until: '2020-01-01T18:00' } } });
  await person.press('Hold seats');
  await person.sees('The ticket type crew was on sale until 1 Jan 2020, 18:00.');
  await page.getByRole('columnheader', { name: 'crew Ended' }).waitFor();
  await person.fill({ 'Stalls, crew': '' });
  await focused('Stalls, Standard');
});

test('moves and exchanges show their tax, and a move can override a type’s dates', async (t) => {
  const settings = { taxes: vat(7), ticket_types: { dinner: { Stalls: euros(40) } }, ticket_type_info: { dinner: { display_name: 'Dinner', taxes: vat(19), from: '2030-04-01' } } };
  const { server, person, page } = await arrive(t, settings);
  await createEvent(server, { ...settings, name: 'Macbeth', event_date: '2030-05-02' });
  const { booking_id } = await sell(server, { event_id: HAMLET, seat_ids: ['A-1'] }, { payment: { method: 'cash' }, seller: 'Olga' });
  await person.open(`/orders/${booking_id}`);
  await person.openDialog('Move or change');
  await page.getByLabel(/^New seat for/).fill('F 1');
  await person.sees('tax changes by VAT 7%: -0.98 EUR');
  await page.getByLabel(/^New seat for/).fill('');
  await page.getByLabel(/^Type for/).selectOption('Dinner (Not yet on sale)');
  await person.sees('The ticket type Dinner goes on sale on 1 Apr 2030');
  await person.fill({ 'Use the ticket type outside its dates': true });
  await person.sees('The price stays the same.');
  await person.inspectAlsoNarrow('tax-move');
  await person.press('Change tickets');
  await page.getByRole('row', { name: /Tax changed by a move.*VAT 7%: -2.62 EUR · VAT 19%: 6.39 EUR/ }).waitFor();

  await person.openDialog('Another event');
  await person.fill({ 'New event': 'Macbeth' });
  await page.getByRole('option', { name: /Macbeth/ }).click();
  await page.getByLabel(/^New seat for/).fill('A 1');
  await person.sees('Includes VAT 7%: 2.62 EUR');
  await person.sees('Includes VAT 19%: 6.39 EUR');
  await person.inspectAlsoNarrow('tax-exchange');
  await person.open('/till');
  await person.sees('Tax changed by a move');
});
