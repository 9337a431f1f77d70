// Orders with several payment methods and tax rates: what the dialogs announce, and what the order, the list and the till then show.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEvent, euros, Person, sell, Server } from './support/index.js';

/** Opens an inn from 1 through 7 May. A room costs 40.00 with 10 % VAT, and with 20 % from 5 May on. An order has a fee of 3.00. */
async function openInn(t) {
  const server = await Server.start(t, { flags: ['--payments', 'cash,card,sandbox'] });
  const may = [];
  for (let day = 1; day <= 7; day++) {
    const taxes = { VAT: { percent: day < 5 ? 10 : 20, included: true } };
    const fees = { Cleaning: { per: 'booking', amount: euros(3) } };
    may[day] = (await createEvent(server, { name: 'Seaside Inn', series: 'inn', event_date: `2030-05-0${day}`, taxes, fees })).event_id;
  }
  return { server, may, clerk: await Person.arrive(t, server, { name: 'Olga' }) };
}

/** Sells 1 and 2 May online, and adds 3 May for cash. */
async function sellMixedStay(server, may) {
  const { booking_id } = await sell(server, { event_id: may[1], through: may[2], seat_ids: ['A-1'] }, { buyer_name: 'Ada' });
  const path = `/v1/bookings/${booking_id}`;
  await server.call('POST', `${path}/move`, { event_id: may[1], through: may[3], payment: { method: 'cash' }, seller: 'Olga' });
  return { booking_id, path };
}

/** Returns the lines of a list of amounts, after it has checked that they add up to the last. */
async function amountsIn(part) {
  const lines = await part.locator('.orders-amounts > div').evaluateAll((all) => all.map((line) => [...line.children].map((cell) => cell.textContent)));
  const cents = lines.map(([, amount]) => Math.round(parseFloat(amount) * 100));
  assert.equal(cents.slice(0, -1).reduce((sum, amount) => sum + amount, 0), cents.at(-1), lines.join('; '));
  return lines.map((line) => line.join(' ').replace(/\sEUR$/, ''));
}

const card = ({ page }, title) => page.locator('.card').filter({ has: page.getByRole('heading', { name: title, exact: true }) });

test('the refund dialog says which payment gives the money, and staff pay out only that share', async (t) => {
  const { server, may, clerk } = await openInn(t);
  const { booking_id, path } = await sellMixedStay(server, may);
  const dialog = clerk.page.getByRole('dialog');
  await clerk.open(`/orders/${booking_id}`);
  await clerk.openDialog('Refund');
  await dialog.getByLabel(/Wed\D+1\D/).uncheck();
  await dialog.getByLabel(/Fri\D+3\D/).uncheck();
  await clerk.sees('Cancels 1 ticket and refunds 40.00 EUR.');
  assert.doesNotMatch(await dialog.innerText(), /you pay out/i);
  await clerk.sees('Test payment: the payment provider returns 40.00 EUR. Do not pay it out.');
  await clerk.fill({ Reason: 'Ill' });
  await clerk.press('Refund');
  await clerk.sees('1 ticket is cancelled.');
  assert.equal((await server.call('GET', path)).ledger.owed, 0);

  await clerk.openDialog('Refund');
  await clerk.fill({ Keep: 'An amount', 'Amount to keep': '10', Reason: 'Still ill' });
  await clerk.sees('Test payment: the payment provider returns 33.00 EUR.');
  await clerk.sees('Cash: you pay out 40.00 EUR yourself, in the next step.');
  assert.deepEqual(await amountsIn(dialog), ['Tickets 80.00', 'Fees per order 3.00', 'You keep -10.00', 'Refund 73.00']);
  await clerk.inspectAlsoNarrow('money-refund');
  await clerk.press('Refund');
  await clerk.sees('Give the buyer');
  const { ledger } = await server.call('GET', path);
  assert.deepEqual([ledger.owed, ledger.refunded, ledger.kept], [4000, 11300, 1000]);
});

test('a move to another rate announces the tax that the order then has, and a full refund leaves none in the till', async (t) => {
  const { server, may, clerk } = await openInn(t);
  const { booking_id, path } = await sellMixedStay(server, may);
  await clerk.open(`/orders/${booking_id}`);
  await clerk.openDialog('Change dates');
  await clerk.page.getByLabel('First date').selectOption(may[5]);
  await clerk.sees('The price stays the same.');
  await clerk.sees('The order’s tax changes by VAT 10%: -10.92 EUR · VAT 20%: 20.01 EUR');
  await clerk.inspectAlsoNarrow('money-move');
  await clerk.press('Change dates');
  await clerk.sees('The dates are changed.');
  const { ledger } = await server.call('GET', path);
  assert.deepEqual(ledger.tax.rates.map((rate) => [rate.percent, rate.amount]), [[10, 27], [20, 2001]]); // the fee keeps its rate

  await server.call('POST', `${path}/cancel`, {});
  await server.call('POST', `${path}/payout`, { by: 'Olga', with: 'cash' });
  await clerk.page.reload();
  await clerk.sees('Tax moved between payments');
  await clerk.inspectAlsoNarrow('money-refunded');
  await clerk.open('/till');
  await clerk.sees('Refund paid out');
  assert.doesNotMatch(await clerk.page.locator('main').innerText(), /Includes VAT/);
  await clerk.inspectAlsoNarrow('money-till');
});

test('the amounts of an order add up to its total, which the list shows too', async (t) => {
  const { server, may, clerk } = await openInn(t);
  const { booking_id, path } = await sellMixedStay(server, may);
  await server.call('POST', `${path}/cancel`, { event_ids: [may[3]], keep: euros(5) });
  await server.call('POST', `${path}/move`, { event_ids: [may[1], may[2]], seats: { 'A-1': 'F-1' } });
  await clerk.open('/orders');
  await clerk.page.getByRole('row', { name: /Ada.* 58\.00 EUR$/ }).waitFor();
  await clerk.open(`/orders/${booking_id}`);
  await clerk.sees('What the total is for');
  assert.deepEqual(await amountsIn(card(clerk, 'What the total is for')), ['Tickets 50.00', 'Fees per order 3.00', 'Kept 5.00', 'Total 58.00']);
  assert.deepEqual(await amountsIn(card(clerk, 'Payment')), ['Paid 123.00', 'Refunded -30.00', 'Still to pay out -35.00', 'Total 58.00']);
  await clerk.inspectAlsoNarrow('money-order');
});
