// A payment's result, a ticket's code and the end of a sale are in sight, without scrolling, whatever the queue and the sheet show.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { DESKTOP, readQrCode, until } from '../harness/index.js';
import { phone, ProbingBuyer, visit, visitShop } from './support/buyer.js';
import { eur, HALL, OPEN_ROOM, Venue } from './support/venue.js';

/** @typedef {import('./support/venue.js').Night} Night */

const PAIR = { chart: 'section,row,seats,category\nS,A,1-2,Stalls\n', prices: { Stalls: eur(40) } };
// The name and the taxes make a ticket tall.
const SHOW = { name: 'The Tragedy of Hamlet, Prince of Denmark', taxes: { VAT: { percent: 7, included: true }, 'City tax': { percent: 2, included: true } }, guest_checkout: true, mail_to: 'nobody', checkout: {} };
const QUEUED = { ...SHOW, waiting_room: OPEN_ROOM };
const DECLINED = /The payment was declined.*You have not been charged/s;
const ELEMENTS = ['seat-map', 'queue', 'checkout'];

const venue = await Venue.start({ after }, { keys: true, flags: ['--payments', 'sandbox'] });

/** @param {ProbingBuyer} buyer @param {RegExp} text */
const seesMessage = (buyer, text) => buyer.sees(buyer.page.locator('h2, .notice'), text);

/** Waits until a scanner can read a code from the window as it is. @param {ProbingBuyer} buyer */
const scansWindow = (buyer) => until('a readable code in the window', async () => readQrCode(await buyer.page.screenshot()));

/** Sells both seats of a PAIR, and then gives it a waiting room. @param {object} [settings] */
async function soldOut(settings) {
  const night = await venue.night(PAIR, { ...SHOW, ...settings });
  await night.book(await night.hold(['S-A-1', 'S-A-2']));
  await night.change({ waiting_room: OPEN_ROOM });
  return night;
}

for (const [screen, device] of Object.entries({ desktop: DESKTOP, phone: phone(390, 720) })) {
  for (const site of ['own', 'shop']) {
    const name = `${site}-${screen}`;
    /** Loads the page anew. @param {ProbingBuyer} buyer @param {Night} night */
    const enter = async (buyer, night) => {
      if (site === 'own') return buyer.open(night);
      await buyer.page.goto(venue.shop);
      await buyer.run(({ $ }) => {
        document.head.append(Object.assign(document.createElement('meta'), { name: 'viewport', content: 'width=device-width, initial-scale=1' }));
        $('main').append(Object.assign(document.createElement('h1'), { textContent: 'Shop' }));
      });
      await buyer.put(night, ...ELEMENTS);
      await buyer.mapIsReady();
    };
    /** @param {import('node:test').TestContext} t @param {Night} night */
    const arrive = async (t, night) => {
      const buyer = await ProbingBuyer.start(t, device);
      await enter(buyer, night);
      return buyer;
    };

    describe(name, () => {
      test('a card that is declined after the turn has ended', async (t) => {
        const night = await venue.night(HALL, { ...SHOW, waiting_room: { ...OPEN_ROOM, session_seconds: 2 } });
        const ada = await arrive(t, night);
        await ada.passQueue();
        await ada.hold('A-1');
        await ada.finds('usher-queue[data-queue=expired]');
        await ada.page.selectOption('#payment', 'decline');
        await ada.press('book');
        await ada.reaches('choosing');
        await seesMessage(ada, DECLINED);
        await night.change({ prices: { ...HALL.prices, Stalls: eur(45) } });
        await ada.inspect(`sight-declined-${name}`);
        await seesMessage(ada, DECLINED);
        await ada.passQueue();
        await ada.counts('.notice.warn', 0);
      });

      test('a payment that has failed at another site, and one that is pending, when the buyer comes back', async (t) => {
        const night = await venue.night(HALL, SHOW);
        const bo = await arrive(t, night);
        const payElsewhere = async (payment) => {
          const { hold_id } = await bo.hears('hold');
          await bo.page.goto('about:blank');
          venue.server.request('POST', '/v1/bookings', { hold_id, payment: { method: 'sandbox', ...payment } }).catch(() => {}); // a pending one outlasts the server
          await until('the payment', async () => (await venue.call('GET', `/v1/reservations/${hold_id}`)).payment?.status === (payment.outcome ? 'declined' : 'pending'));
        };
        await bo.hold('A-1');
        await payElsewhere({ outcome: 'decline' });
        await night.change({ waiting_room: OPEN_ROOM });
        await enter(bo, night);
        await seesMessage(bo, DECLINED);

        await bo.passQueue();
        await bo.hold('A-2');
        await payElsewhere({ delay_ms: 60_000 });
        await enter(bo, night);
        await bo.reaches('paying');
        await bo.sees(bo.page.locator('#basket .notice'), /payment/);
      });

      for (const [kind, settings] of Object.entries({ queue: QUEUED, open: SHOW })) {
        test(`a ticket’s code after the booking and after a reload, with a sale that is ${kind}`, async (t) => {
          const night = await venue.night(HALL, settings);
          const cy = await arrive(t, night);
          if (kind === 'queue') await cy.passQueue();
          await cy.hold(...(name === 'shop-desktop' ? ['A-1'] : ['A-1', 'A-2'])); // there, two codes would stand side by side
          await cy.book();
          const code = await scansWindow(cy);
          await seesMessage(cy, /You are going/);
          await cy.fits(`sight-booked-${kind}-${name}`);

          await enter(cy, night);
          if (screen === 'phone' && kind === 'open') await cy.reveal('tickets');
          await cy.press(screen === 'phone' && kind === 'queue' ? 'queue-tickets' : 'tickets');
          assert.equal(await scansWindow(cy), code);
          await cy.sees(cy.page.locator('.ticket.current svg.qr').locator('..'));
          await cy.inspect(`sight-code-${kind}-${name}`);
          await cy.closeSheet();
          if (kind === 'queue') await cy.passQueue();
        });
      }

      test('“Sold out”, before any invitation to queue', async (t) => {
        const di = await arrive(t, await soldOut());
        await seesMessage(di, /^Sold out/);
        await di.finds('usher-queue[data-queue=none]');
        assert.equal(await di.page.locator('[data-key=join]:visible').count(), 0);
        await di.fits(`sight-sold-out-${name}`);

        await di.set('usher-checkout', { waitlist: 'off' });
        await di.sees(di.page.locator('#queue-title'), /^Sold out/);
        await di.counts('[data-key=join].primary', 0);
        await di.inspect(`sight-sold-out-queue-${name}`);
      });

      test('a sale that ends, and an event that is cancelled', async (t) => {
        const [ending, cancelled] = [await venue.night(HALL, SHOW), await venue.night(HALL, QUEUED)];
        const eve = await arrive(t, ending);
        await eve.map.choose('A-1');
        await eve.run(({ $ }) => $('#basket').scrollIntoView({ block: 'nearest' })); // a shop may put the checkout anywhere
        await ending.change({ offsale_at: new Date().toISOString() });
        await seesMessage(eve, /Sales have ended/);

        const fay = await arrive(t, cancelled);
        await fay.queueIs('none');
        await cancelled.call('POST', '/cancel', { reason: 'Illness' });
        await fay.reads('#basket-title', 'This event is cancelled');
        await fay.page.locator('#queue').waitFor({ state: 'hidden' });
        await seesMessage(fay, /This event is cancelled/);
      });
    });
  }
}

test('a warning stays in sight when open tickets take the phone’s sheet from the queue', async (t) => {
  const night = await venue.night(HALL, { ...SHOW, waiting_room: { ...OPEN_ROOM, session_seconds: 5 } });
  const ivy = await ProbingBuyer.start(t, phone(390, 720));
  await ivy.open(night);
  await ivy.passQueue();
  await ivy.hold('A-1');
  await ivy.book();
  await ivy.open(night);
  await ivy.passQueue();
  await ivy.hold('A-2');
  await ivy.finds('usher-queue[data-queue=expired]');
  await ivy.page.selectOption('#payment', 'decline');
  await ivy.press('book');
  await ivy.reaches('choosing');
  await ivy.press('queue-tickets');
  await ivy.page.locator('#queue').waitFor({ state: 'hidden' });
  await seesMessage(ivy, DECLINED);
});

test('a hold that ends with its event gets no other reason', async (t) => {
  const night = await venue.night(HALL, SHOW);
  const gil = await visit(t, night);
  await gil.hold('A-1');
  await night.call('POST', '/cancel', { reason: 'Illness' });
  await gil.reaches('choosing');
  await gil.reads('#basket .head', 'This event is cancelled');
});

test('a buyer reads no message of the API, also for a code that the page does not know', async (t) => {
  const hal = await ProbingBuyer.start(t);
  hal.expected.push(/usher: brand_new/, /status of (409|426)/);
  await hal.page.routeWebSocket(/./, (socket) => socket.close()); // so that calls go over HTTP
  const night = await venue.night(HALL, QUEUED);
  await hal.page.goto(`${venue.server.base}/?event=${night.id}`);
  const refuse = async (path, key) => {
    await hal.page.route(path, (route) => route.fulfill({ status: 409, contentType: 'application/problem+json', json: { code: 'brand_new', title: 'RAW', detail: 'RAW', status: 409, outcome: 'not_applied' } }), { times: 1 });
    await hal.press(key);
    await hal.sees(hal.page.locator('.notice.warn'), /Nothing has changed/);
    assert.doesNotMatch(await hal.page.locator('.side .frame').allTextContents().then(String), /RAW|brand_new/);
    await hal.press(key);
  };
  await refuse('**/queue', 'join');
  await hal.queueIs('admitted');
  await refuse('**/v1/quotes', 'best');
  await refuse('**/v1/reservations', 'hold');
  await refuse('**/v1/bookings', 'book');
  await hal.reaches('booked');
});

test('a page that has only the queue says “Sold out” and “cancelled”', async (t) => {
  const night = await soldOut();
  await seesMessage(await visitShop(t, night, ['queue']), /^Sold out/);
  await night.call('POST', '/cancel', { reason: 'Illness' });
  await seesMessage(await visitShop(t, night, ['queue']), /^This event is cancelled/);
});

test('a page that has only the queue does not tell a channel’s line that the general sale is sold out', async (t) => {
  const night = await venue.night(PAIR, { ...SHOW, channels: { fans: { key: 'OpenSesame', seat_ids: ['S-A-2'] } } });
  await night.book(await night.hold(['S-A-1']));
  await night.change({ waiting_room: OPEN_ROOM });
  const jo = await ProbingBuyer.start(t);
  await jo.page.clock.install();
  await jo.page.goto(`${venue.shop}/#presale=OpenSesame`);
  await jo.put(night, 'queue');
  await seesMessage(jo, /^Sold out/);

  // The page learns of the sell-out from a poll, and shows it at its next tick.
  await jo.press('join');
  const polled = jo.page.waitForResponse(/\/room\/progress$/);
  await jo.press('other-line');
  await (await polled).finished();
  await jo.queueIs('none');
  await jo.page.clock.runFor(1000);
  assert.doesNotMatch(await jo.page.locator('#queue').innerText(), /Sold out/);
  await jo.passQueue();
});

test('a buyer who waits for an event that is cancelled is promised no seats', async (t) => {
  const night = await venue.night(HALL, QUEUED);
  await night.call('PATCH', '/room', { state: 'paused' });
  const kim = await visit(t, night);
  await kim.press('join');
  await kim.reads('.stock', /may come back/);
  await night.call('POST', '/cancel', { reason: 'Illness' });
  await kim.reads('#queue', /Nobody else will be let in/);
  await kim.counts('.stock', 0);
  await kim.fits('sight-cancelled-in-line');
});
