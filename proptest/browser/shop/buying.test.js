// Buyers in the sample shop, whose page has another origin than Usher and gets its tokens from the shop's backend.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Buyer, CONCERT, DERBY, PHONE, startShop, until } from './support/index.js';

const shop = await startShop();
after(() => shop.stop());

const eur = (amount) => ({ amount, currency: 'EUR' });

/** Checks that Usher has this booking alone for the holder, and that a webhook has told the shop. */
async function sold(booking, holder, seatIds, cents) {
  const facts = (one) => Object.fromEntries(Object.keys(wanted).map((field) => [field, one[field]]));
  const wanted = { booking_id: booking.booking_id, holder_id: holder, seat_ids: seatIds, amount: eur(cents), status: 'booked' };
  assert.deepEqual(facts(booking), wanted, 'in usher-book');
  assert.deepEqual((await shop.bookingsOf(holder)).map(facts), [wanted], 'at Usher');
  const order = await shop.orderOf(booking);
  assert.deepEqual(facts(order.booking), wanted, 'in the shop');
  return order;
}

const codesOf = (page) => page.locator('usher-tickets svg.qr');

test('by mouse: log in, two seats with a ticket type and a voucher, and tickets that open the door', async (t) => {
  const ada = await Buyer.start(t);
  const { page } = ada;
  await page.goto(shop.origin);
  await ada.inspect('events');
  await page.getByRole('link', { name: 'The Spring Derby' }).click();
  await ada.mapIsReady();
  await ada.inspect('guest');
  await page.getByLabel('Your name').fill('Ada');
  await page.getByRole('button', { name: 'Log in' }).click();
  await ada.reaches('choosing');
  await ada.mapIsReady();
  await ada.inspect('desktop');

  const seats = ['west-1-5-3', 'west-1-5-4'];
  for (const seat of seats) await ada.choose(seat);
  await page.locator('usher-checkout li select').last().selectOption('child');
  await ada.press('voucher-open');
  await page.locator('[data-key=voucher]').fill('summer');
  await ada.press('voucher-apply');
  await ada.inspect('chosen');
  const choice = await ada.hears('select');
  assert.deepEqual([choice.event_id, choice.seats], [DERBY, [{ seat_id: seats[0] }, { seat_id: seats[1], ticket_type: 'child' }]]);

  await ada.press('hold');
  const hold = await ada.hears('hold');
  const stored = await shop.usher.reservation(hold.hold_id);
  for (const field of ['event_id', 'seat_ids', 'holder_id', 'status', 'expires_at', 'amount', 'price']) assert.deepEqual(hold[field], stored[field], field);
  await ada.inspect('payment');

  const booking = await ada.book();
  const order = await sold(booking, 'ada', seats, (12000 + 6000) * 0.9);
  assert.deepEqual(booking.tickets.map((ticket) => ticket.ticket_type), [undefined, 'child']);
  assert.deepEqual([(await ada.heard('hold')).length, (await ada.heard('book')).length], [1, 1], 'each event bubbles once');
  await ada.inspect('booked');

  await page.getByRole('link', { name: 'Show my tickets' }).click();
  await page.getByText(`Order ${order.number}`).waitFor();
  await codesOf(page).nth(1).waitFor();
  await ada.inspect('tickets');
  assert.equal(await codesOf(page).count(), 2);
  for (const [i, { ticket_id }] of booking.tickets.entries()) {
    const checkin = await shop.usher.checkIn({ ticket: await ada.scan(ticket_id), event_id: DERBY });
    assert.equal(checkin.seat_id, seats[i]);
  }
});

test('by keyboard alone: log in, the queue, a seat from the list, and its ticket', async (t) => {
  const kim = await Buyer.start(t);
  const { page, page: { keyboard } } = kim;

  /** Presses Tab until the focus is there, and can be seen. */
  async function tabTo(target) {
    await target.waitFor();
    for (let presses = 0; !(await target.evaluate((element) => element.matches(':focus-visible'))); presses++) {
      assert.ok(presses < 30, `30 presses of Tab do not reach ${target}`);
      await keyboard.press('Tab');
    }
  }
  async function enter(target) {
    await tabTo(target);
    await keyboard.press('Enter');
  }
  const button = (key) => page.locator(`[data-key=${key}]`);

  await page.goto(shop.origin);
  await enter(page.getByRole('link', { name: 'The Night Owls' }));
  await kim.mapIsReady(); // a page that is left while it loads may complain of its requests
  await tabTo(page.getByLabel('Your name'));
  await keyboard.type('Kim\n');
  await enter(button('join'));
  await kim.finds('usher-queue[data-queue=admitted]');
  await kim.mapIsReady();

  await enter(button('list'));
  await tabTo(page.getByRole('searchbox'));
  await keyboard.type('west-2');
  const section = page.locator('usher-seat-map details.section:visible').first();
  await enter(section.locator('> summary'));
  await enter(section.locator('details.row > summary').first());
  await tabTo(section.locator('button.seat').first());
  await keyboard.press('ArrowRight');
  await keyboard.press('Space');
  await kim.hears('select');
  await kim.inspect('keyboard');
  await keyboard.press('Escape'); // closes the list
  await enter(button('hold'));
  await enter(button('book'));
  await sold(await kim.hears('book'), 'kim', ['west-2-1-2'], 15000);
  await enter(page.getByRole('link', { name: 'Show my tickets' }));
  await codesOf(page).waitFor();
});

test('on a phone, by touch: wait in the queue, then buy', async (t) => {
  const eve = await Buyer.start(t, PHONE);
  await shop.usher.setRoom(CONCERT, { state: 'paused' });
  for (const holder_id of ['first', 'second']) await shop.usher.joinQueue(CONCERT, { holder_id });
  await shop.open(eve, 'Eve', CONCERT);
  await eve.inspect('phone-join');
  await eve.press('join');
  await eve.finds('usher-queue[data-queue=waiting]');
  await eve.inspect('phone-queue');
  assert.deepEqual(await eve.heard('admit'), []);

  await shop.usher.setRoom(CONCERT, { state: 'open' });
  const place = await eve.hears('admit');
  assert.deepEqual([place.event_id, place.state], [CONCERT, 'admitted']);
  assert.equal((await shop.usher.verifyAdmission({ admission_token: place.admission_token, event_id: CONCERT, holder_id: 'eve' })).ticket, place.ticket);

  await eve.choose('west-3-4-5');
  await eve.inspect('phone');
  await eve.press('hold');
  await eve.seesWithoutScrolling('book');
  await eve.inspect('phone-payment');
  await sold(await eve.book(), 'eve', ['west-3-4-5'], 15000);
  await eve.page.locator('usher-checkout svg.qr').waitFor();
  await eve.use(eve.page.getByRole('link', { name: 'My tickets', exact: true }));
  await codesOf(eve.page).waitFor();
  await eve.inspect('phone-tickets');
});

test('the page hears of a hold that is released, and of one that runs out', async (t) => {
  const bob = await Buyer.start(t);
  await shop.open(bob, 'Bob', DERBY);
  await bob.hold('west-1-9-1');
  await bob.press('release');
  const released = await bob.hears('release');
  assert.deepEqual([released.hold_id, released.status], [(await bob.hears('hold')).hold_id, 'released']);

  await shop.usher.changeEvent(DERBY, { hold_seconds: 2 });
  await bob.choose('west-1-9-2');
  await bob.press('hold');
  const expired = await bob.hears('expire');
  assert.deepEqual([expired.hold_id, expired.seat_ids, expired.status], [(await bob.hears('hold')).hold_id, ['west-1-9-2'], 'expired']);
  await until('the end of the hold at Usher', async () => (await shop.usher.reservation(expired.hold_id)).status === 'expired');
  await bob.reaches('choosing');
  await bob.inspect('expired');
});
