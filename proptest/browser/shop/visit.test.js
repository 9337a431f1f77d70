// A buyer's whole visit, from the queue to the door, and that of the next buyer, who gets a ticket that the first gave back.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Buyer, DESKTOP, eur, openTheatre, SEATS, sharedBrowser, startFirefox, until } from './support/index.js';

const PHONE = { viewport: { width: 390, height: 750 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };

const NIGHT = {
  waiting_room: { max_active: 100, new_per_minute: 600, first_use_seconds: 300 },
  ticket_types: { child: { cat1: eur(20) } },
  ticket_type_info: { child: { display_name: 'Child under 14' } },
  fees: { service: { per: 'ticket', amount: eur(1.5), display_name: 'Service fee' } },
  vouchers: { FRIEND: { percent: 10 } },
  checkout: { email: 'required', name: 'required', terms_url: 'https://playhouse.example/terms' },
};

const [theatre, chromium, firefox] = await Promise.all([openTheatre(), sharedBrowser(), startFirefox()]);
after(() => firefox.close());
const { usher } = theatre;

/** One night at the theatre. Its steps build on each other. */
class Night {
  /** @param {string} label @param {string} event @param {Buyer} ada @param {Buyer} bob */
  constructor(label, event, ada, bob) {
    this.label = label;
    this.event = event;
    this.ada = ada;
    this.bob = bob;
  }

  /** Firefox has the same markup and colours, so axe reads them only in Chromium. @param {Buyer} buyer @param {string} state */
  inspect(buyer, state) {
    const name = `visit-${this.label}-${state}`;
    return this.label.startsWith('firefox') ? buyer.fits(name) : buyer.inspect(name);
  }

  async bookingOf(holder_id) {
    const { items } = await usher.bookings({ holder_id, event_id: this.event });
    assert.equal(items.length, 1);
    return items[0];
  }

  async pay(buyer, name) {
    await buyer.reveal('order-email');
    await buyer.page.getByLabel('Full name').fill(name);
    await buyer.page.getByLabel('E-mail address').fill('buyer@example.com');
    await buyer.press('order-accepted_terms');
    return buyer.book();
  }

  async queue() {
    const { ada, event } = this;
    await usher.setRoom(event, { state: 'paused' });
    this.others = await usher.joinQueue(event, { holder_id: 'others' });
    await theatre.open(ada, 'ada', event);
    await ada.mapIsReady();
    await this.inspect(ada, '01-join');
    await ada.press('join');
    await ada.sees(ada.page.locator('usher-queue [part~=position]'), /2/);
    await ada.hasTitle(/No\. 2 in the queue/);
    await this.inspect(ada, '02-waiting');

    await usher.setRoom(event, { state: 'open' });
    await ada.sees(ada.page.getByText(/your turn/i));
    await ada.sees(ada.page.locator('.timer'), /\d:\d\d/);
    await ada.hasTitle(/your turn/i);
    await this.inspect(ada, '03-turn');
  }

  async choose() {
    const { ada, ada: { page } } = this;
    const total = page.locator('[part~=total]');
    for (const seat of ['A-3', 'A-4']) await ada.choose(seat);
    await ada.sees(total, /€83\.00/);
    await this.inspect(ada, '04-chosen');

    await page.reload();
    await ada.sees(total, /€83\.00/);
    await ada.reveal('voucher-open');
    await page.locator('usher-checkout li select').last().selectOption('child');
    await ada.press('voucher-open');
    await page.locator('[data-key=voucher]').fill('friend');
    await page.keyboard.press('Enter');
    await ada.sees(total, /€57\.00/); // 60 less 10%, and two fees
    assert.deepEqual((await usher.holds({ holder_id: 'ada', event_id: this.event })).items, []);
    await this.inspect(ada, '05-voucher');
  }

  async change() {
    const { ada, ada: { page } } = this;
    await ada.press('hold');
    const first = await ada.hears('hold');
    assert.deepEqual(first.amount, eur(57));
    await ada.sees(page.locator('[data-key=book]'));
    await this.inspect(ada, '06-held');

    await ada.closeSheet();
    await ada.choose('A-5');
    const changed = await until('the changed hold', async () => (await ada.heard('hold')).find((hold) => hold.seat_ids.length === 3));
    assert.deepEqual([changed.seat_ids.toSorted(), changed.amount, changed.expires_at], [['A-3', 'A-4', 'A-5'], eur(94.5), first.expires_at]);
    await page.locator('[part~=total]', { hasText: '€94.50' }).waitFor();
    await this.inspect(ada, '07-changed');
  }

  async book() {
    const { ada } = this;
    await ada.reveal('book');
    await ada.press('book');
    await ada.sees(ada.page.getByText('Please enter a name.'));
    await this.inspect(ada, '08-form');
    await this.pay(ada, 'Ada Lovelace');
    const booking = await this.bookingOf('ada');
    assert.deepEqual([booking.amount, booking.buyer_name, booking.email, booking.accepted_terms], [eur(94.5), 'Ada Lovelace', 'buyer@example.com', [NIGHT.checkout.terms_url]]);
    await ada.page.getByText(booking.code).filter({ visible: true }).first().waitFor();
    await this.inspect(ada, '09-booked');
    const spoken = booking.code.toLowerCase().replace('-', ' ');
    assert.deepEqual((await usher.bookings({ code: spoken })).items.map((b) => b.booking_id), [booking.booking_id]);
    this.tickets = Object.fromEntries(booking.tickets.map((ticket) => [ticket.seat_id, ticket.ticket_id]));
  }

  async door() {
    const { ada, event, tickets } = this;
    await theatre.open(ada, 'ada', event, '/tickets');
    await ada.finds('usher-tickets[data-count="3"]');
    const code = await ada.scan(tickets['A-3']);
    await this.inspect(ada, '10-ticket');
    assert.equal((await usher.checkIn({ ticket: code, event_id: event })).seat_id, 'A-3');
    await ada.sees(ada.page.getByText(/^Checked in at/));
    this.oldCode = await ada.scan(tickets['A-5']);
  }

  async giveBack(state) {
    const { ada } = this;
    await ada.press('give-back');
    await ada.press(`return-${this.tickets['A-5']}`);
    if (state) await this.inspect(ada, state);
    await ada.press('give-back-now');
    await ada.finds('usher-tickets[data-count="2"]');
  }

  async takeBack() {
    const { ada } = this;
    await this.giveBack('11-give-back');
    await this.inspect(ada, '12-given-back');
    await ada.press(`take-back-${this.tickets['A-5']}`);
    await ada.finds('usher-tickets[data-count="3"]');
    const { tickets } = await this.bookingOf('ada');
    this.tickets['A-5'] = tickets.find((ticket) => ticket.seat_id === 'A-5').ticket_id;
  }

  async waitingList() {
    const { bob, event } = this;
    const { admission_token } = await usher.queue(this.others.ticket);
    await theatre.sell(event, 'others', SEATS.filter((seat) => !(seat in this.tickets)), { headers: { 'Admission-Token': admission_token } });
    await theatre.open(bob, 'bob', event);
    // The queue has the same heading until the waiting list takes its place.
    await bob.sees(bob.page.locator('usher-checkout').getByRole('heading', { name: 'Sold out' }));
    await bob.page.locator('usher-queue').waitFor({ state: 'hidden' });
    await this.inspect(bob, '13-sold-out');
    const join = async () => {
      await bob.reveal('wait-join');
      if (await bob.page.locator('[data-key$=quantity-fewer]').isEnabled()) await bob.use(bob.page.locator('[data-key$=quantity-fewer]'));
      await bob.press('wait-join');
      await bob.sees(bob.page.getByRole('heading', { name: 'You are on the waiting list' }));
    };
    await join();
    await bob.reveal('wait-leave');
    await bob.press('wait-leave');
    await bob.press('confirm');
    await bob.page.getByText('You have left the waiting list.').first().waitFor();
    await join();
    await this.inspect(bob, '14-waiting-list');
  }

  async offer() {
    const { ada, bob, event } = this;
    await this.giveBack();
    await bob.sees(bob.page.getByRole('heading', { name: /^Your wait is over/ }));
    await bob.hasTitle(/Seats for you/);
    await this.inspect(bob, '15-offer');
    const { tickets: [ticket], amount } = await this.pay(bob, 'Bob Ross');
    assert.deepEqual([ticket.seat_id, amount], ['A-5', eur(41.5)]);
    const code = await bob.scan(ticket.ticket_id);
    await assert.rejects(usher.checkIn({ ticket: this.oldCode, event_id: event }), { code: 'ticket_ended' });
    assert.equal((await usher.checkIn({ ticket: code, event_id: event })).seat_id, 'A-5');
    await ada.page.getByText('Resold').waitFor();
    await this.inspect(ada, '16-resold');
  }
}

// Firefox gets the phone's layout, which asks more of a browser: it has the sheet.
const VISITS = /** @type {const} */ ([['chromium-phone', chromium, PHONE], ['chromium-desktop', chromium, DESKTOP], ['firefox-phone', firefox, PHONE]]);

for (const [label, browser, device] of VISITS) {
  test(`the whole visit: ${label}`, async (t) => {
    const [ada, bob] = [await Buyer.start(t, device, browser), await Buyer.start(t, device, browser)];
    const night = new Night(label, await theatre.night(NIGHT), ada, bob);
    await night.queue();
    await night.choose();
    await night.change();
    await night.book();
    await night.door();
    await night.takeBack();
    await night.waitingList();
    await night.offer();
  });
}
