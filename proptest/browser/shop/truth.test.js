// What the page says must be what the server knows, also after something has changed elsewhere.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Buyer, eur, openTheatre, until } from './support/index.js';

const theatre = await openTheatre();
const { usher } = theatre;

async function arrive(t, user, event, path) {
  const buyer = await Buyer.start(t);
  await theatre.open(buyer, user, event, path);
  return buyer;
}

test('a second device has the hold and the tickets, and both lose those that the box office cancels', async (t) => {
  const event = await theatre.night();
  const laptop = await arrive(t, 'ada', event);
  await laptop.mapIsReady();
  await laptop.hold('C-1');
  const phone = await arrive(t, 'ada', event);
  await phone.reaches('held');
  const account = await arrive(t, 'ada', event, '/tickets');
  await account.finds('usher-tickets[data-state=none]');

  const { booking_id } = await phone.book();
  await laptop.reaches('booked');
  await account.finds('usher-tickets[data-count="1"]');

  await usher.cancelAll(booking_id);
  await account.finds('usher-tickets[data-count="0"]');
  for (const { page } of [laptop, phone, account]) await page.locator('svg.qr').waitFor({ state: 'detached' });
  await account.inspect('cancelled-booking');
});

test('a new price and a cancellation arrive over the websocket', async (t) => {
  const event = await theatre.night();
  const ada = await arrive(t, 'ada', event);
  const { page } = ada;
  await ada.mapIsReady();
  await ada.choose('A-1');
  await ada.sees(page.locator('[part~=total]'), /€40\.00/);

  const start = Date.now();
  await usher.changeEvent(event, { prices: { cat1: eur(60) } });
  await ada.sees(page.locator('[part~=total]'), /€60\.00/);
  await usher.cancelEvent(event, { reason: 'The roof leaks.' });
  await ada.sees(page.locator('usher-checkout').getByText(/The roof leaks/));
  assert.ok(Date.now() - start < 30_000, 'polling could have brought the changes');
  assert.doesNotMatch(await page.locator('usher-seat-map [part~=frame]').innerText(), /€|Live/);
  await ada.inspect('cancelled-event');
});

test('a fee in dinars is rounded as on the server, and cash is not refunded until it is paid out', async (t) => {
  const event = await theatre.night({ prices: { cat1: { amount: 12_250, currency: 'KWD' } }, fees: { service: { per: 'ticket', percent: 2.5 } } });
  const { hold_id } = await usher.reserve({ event_id: event, seat_ids: ['A-1'], holder_id: 'ada' });
  const { booking_id } = await usher.book({ hold_id, payment: { method: 'cash' } });
  const bo = await arrive(t, 'bo', event);
  await bo.sees(bo.page.locator('usher-seat-map [part~=frame]'), /12\.560/);

  await usher.cancelEvent(event, { reason: 'The roof leaks.' });
  const ada = await arrive(t, 'ada', event, '/tickets');
  await ada.sees(ada.page.getByText(/The seller has yet to pay KWD\s12\.560 back to you/));
  await ada.fits('owed-cash');
  await usher.payOut(booking_id, {});
  await ada.page.reload();
  await ada.sees(ada.page.getByText(/12\.560 has been refunded/));
});

test('a buyer confirms a price that has risen since the seat was chosen', async (t) => {
  const event = await theatre.night();
  const ada = await arrive(t, 'ada', event);
  await ada.mapIsReady();
  await ada.choose('A-1');
  await ada.page.clock.setFixedTime(Date.now()); // a warning is still new when Hold is pressed
  await usher.changeEvent(event, { prices: { cat1: eur(60) } });
  await ada.press('hold');
  await ada.reaches('held');
  await ada.sees(ada.page.locator('.notice.warn'), /€60.*not €40/);
  await ada.inspect('price-rise');
  assert.equal(await ada.page.locator('usher-checkout').evaluate((/** @type {any} */ checkout) => checkout.book({ method: 'sandbox' })), null);
  await ada.press('accept-price');
  assert.deepEqual((await ada.book()).amount, eur(60));
});

test('a visitor whom the shop gives no token is asked to sign in, and not told that time is up', async (t) => {
  const guest = await Buyer.start(t);
  guest.expected.push(/status of 401|token/);
  await theatre.open(guest, '', await theatre.night());
  await guest.sees(guest.page.locator('usher-checkout').getByRole('heading'), /sign in/i);
  assert.doesNotMatch(await guest.page.locator('usher-checkout [part~=frame]').innerText(), /timed out/i);
  await guest.inspect('signed-out');
});

test('a buyer who has logged out in another tab cannot pay, and keeps the seat until they are back', async (t) => {
  const ada = await arrive(t, 'ada', await theatre.night());
  ada.expected.push(/status of 401|token/);
  await ada.mapIsReady();
  await ada.hold('A-1');
  const context = ada.page.context();
  const session = await context.cookies();
  await context.clearCookies();
  await ada.press('book');
  await ada.sees(ada.page.locator('.notice.warn'), /sign in again/);
  await ada.inspect('logged-out-before-paying');
  assert.deepEqual(await ada.heard('book'), []);
  await context.addCookies(session);
  assert.deepEqual((await ada.book()).seat_ids, ['A-1']);
});

for (const path of ['/users', '/users?keyed']) {
  test(`React books for the user who is logged in now: ${path}`, async (t) => {
    const event = await theatre.night();
    await theatre.sell(event, 'rita', ['A-1', 'A-2']);
    const buyer = await arrive(t, '', event, path);
    await buyer.finds('usher-tickets[data-count="2"]');
    await buyer.mapIsReady();
    await buyer.hold('B-1');
    await buyer.page.getByRole('button', { name: 'Log in as Sam' }).click();
    await buyer.finds('usher-tickets[data-state=none]');
    await buyer.reaches('choosing');
    await buyer.mapIsReady();
    await buyer.hold('C-1');
    const { holder_id, seat_ids } = await buyer.book();
    assert.deepEqual([holder_id, seat_ids], ['sam', ['C-1']]);
  });
}

test('the button names no amount while a change leaves no seat', async (t) => {
  const event = await theatre.night({ fees: { order: { per: 'booking', amount: eur(2) } } });
  const ada = await arrive(t, 'ada', event);
  await ada.mapIsReady();
  await ada.hold('A-1');
  await ada.press('remove-0');
  await ada.finds('[data-key=undo]');
  assert.doesNotMatch(await ada.page.locator('[data-key=book]').innerText(), /for/);
});

test('a seat that was given back cannot be taken back while somebody holds it', async (t) => {
  const event = await theatre.night();
  const { booking_id, tickets: [{ ticket_id }] } = await theatre.sell(event, 'ada', ['A-1', 'A-2']);
  await usher.giveBack(booking_id, { ticket_ids: [ticket_id] });
  const ada = await arrive(t, 'ada', event);
  const takeBack = ada.page.locator(`[data-key=take-back-${ticket_id}]`);
  await ada.press('tickets');
  await takeBack.waitFor();
  const hold = await usher.reserve({ event_id: event, holder_id: 'bob', seat_ids: ['A-1'] });
  await ada.page.getByText(/Someone is buying this ticket/).waitFor();
  assert.equal(await takeBack.count(), 0);
  await usher.release(hold.hold_id);
  await takeBack.waitFor();
});

test('the sheet of a waiting room leads a buyer who comes back to their tickets', async (t) => {
  const event = await theatre.night({ waiting_room: { max_active: 100, new_per_minute: 600 } });
  const { ticket } = await usher.joinQueue(event, { holder_id: 'ada' });
  const token = await until('the admission', async () => (await usher.queue(ticket)).admission_token);
  await theatre.sell(event, 'ada', ['A-1'], { headers: { 'Admission-Token': token } });
  const ada = await Buyer.start(t, { viewport: { width: 390, height: 750 }, isMobile: true, hasTouch: true });
  await theatre.open(ada, 'ada', event);
  await ada.sees(ada.page.locator('[data-key=queue-tickets]'));
  await ada.sees(ada.page.locator('[data-key=join]'));
  await ada.press('queue-tickets');
  await ada.sees(ada.page.locator('.ticket svg.qr'));
  await ada.inspect('back-for-tickets');
});
