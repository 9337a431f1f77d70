// Uses the web components as a shop's page does: it sets them up, changes and removes them, and listens.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { visitShop } from './support/buyer.js';
import { eur, HALL, Night, OPEN_ROOM, Venue } from './support/venue.js';

const venue = await Venue.start({ after });

/** @type {import('./support/buyer.js').Script} */
const openSockets = ({ sockets }) => sockets.filter((socket) => socket.readyState <= WebSocket.OPEN).length;
/** @type {import('./support/buyer.js').Script} */
const eventsHeard = () => window['heard'].map(({ name }) => name).filter((name) => name !== 'select');

test('ticket types and a voucher are paid, and each event comes once', async (t) => {
  const night = await venue.night(HALL, { ticket_types: { child: { Stalls: eur(10), Pit: eur(5) } }, allow_guessable: true, vouchers: { TEN: { percent: 10 } } });
  const ada = await visitShop(t, night, ['queue', 'seat-map', 'checkout']);
  const { page } = ada;
  await ada.set('usher-queue', { texts: { 'type.child': 'Under 12' } });
  await ada.run(({ $, kept }) => $('usher-seat-map').addEventListener('usher-book', () => (kept.atMap = (kept.atMap ?? 0) + 1)));
  await ada.mapIsReady();
  await ada.gets(openSockets, 1);
  await ada.gets(({ $ }) => $('usher-queue').offsetHeight, 0);
  await ada.map.choose('A-1', 'A-2');
  await ada.press('list');
  await ada.keysAt('.areas .step:last-child', 'Enter', 'Enter');
  await page.selectOption('[data-key=type-1]', { label: 'Under 12 · €10.00' });
  await page.selectOption('[data-key=type-area-0-1]', 'child');
  await ada.reads('.total strong', '€75.00');
  assert.deepEqual(await ada.hears('select'), {
    event_id: night.id,
    seats: [{ seat_id: 'A-1' }, { seat_id: 'A-2', ticket_type: 'child' }],
    areas: [{ area_id: 'pit', quantity: 2, ticket_types: { child: 1 } }],
  });

  await ada.press('voucher-open');
  await page.fill('[data-key=voucher]', 'nine');
  await ada.press('hold');
  await ada.reads('.voucher .error', /voucher/);
  await page.fill('[data-key=voucher]', ' ten ');
  await ada.hold();
  await ada.finds('h2:focus'); // the button is gone, and the keyboard goes on from here
  const { amount, tickets } = await ada.book();
  assert.deepEqual([(await ada.hears('hold')).amount, amount], [eur(67.5), eur(67.5)]);
  assert.deepEqual(tickets.map((ticket) => ticket.ticket_type).sort(), ['child', 'child', undefined, undefined]);
  await ada.gets(eventsHeard, ['event', 'error', 'hold', 'book']);
  await ada.gets(({ kept }) => kept.atMap, 1);

  await ada.press('more');
  await ada.press('best-type-0-more');
  await ada.holdBest();
  assert.deepEqual((await ada.hears('hold')).price.places.map((place) => place.price.amount).sort(), [1000, 4000]);
});

test('another language keeps the choice and the hold', async (t) => {
  const ada = await visitShop(t, await venue.night());
  await ada.map.choose('A-3');
  await ada.set('html', { lang: 'de' });
  await ada.reads('.total strong', '40,00\u00a0€');
  await ada.hold();
  await ada.set('usher-checkout', { lang: 'ar' });
  await ada.counts('.frame[dir=rtl]', 2);
  await ada.reaches('held');
  await ada.mapIsReady();
  await ada.map.marks('mine', ['A-3']);
  await ada.gets(openSockets, 1);
  await ada.gets(eventsHeard, ['event', 'hold']);
});

test('it keeps the hold in a browser without storage too', async (t) => {
  const night = await venue.night();
  const ada = await visitShop(t, night, []);
  await ada.run(() => {
    const forbidden = { get() { throw new DOMException('', 'SecurityError'); } };
    Object.defineProperties(window, { localStorage: forbidden, sessionStorage: forbidden });
  });
  await ada.put(night, 'checkout');
  await ada.holdBest();
  await ada.set('usher-checkout', { lang: 'de' });
  await ada.finds('.frame[lang=de] #basket[data-phase=held]');
});

test('a change of the basket does not set countdowns back', async (t) => {
  const ada = await visitShop(t, await venue.night(HALL, { waiting_room: OPEN_ROOM }), ['queue', 'checkout']);
  await ada.passQueue();
  await ada.reads('#queue .countdown', /left to shop/);
  await ada.finds('#best-quantity');
  // Five of the session's ten minutes pass. All is one script, so that no message of the server comes in between.
  const left = await ada.run(({ $ }) => {
    const later = performance.now() + 300_000;
    performance.now = () => later;
    $('[data-key=best-quantity-more]').click();
    return $('#queue .timer').textContent;
  });
  assert.match(left, /^[0-5]:/);
});

test('a double click on Hold does not book, although Book appears in its place', async (t) => {
  const ada = await visitShop(t, await venue.night(), ['checkout']);
  // The event stays within the element, because Buyer makes a single click of each one that reaches the window.
  const click = (detail) => ada.page.dispatchEvent('[data-key=book]', 'click', { detail, composed: false });
  await ada.holdBest();
  await click(2);
  await ada.reaches('held');
  await click(1);
  await ada.reaches('booked');
});

test('the page’s colours reach the canvas', async (t) => {
  const ada = await visitShop(t, await venue.night());
  await ada.counts('.frame.dark', 0);
  await ada.run(() => (document.documentElement.style.colorScheme = 'dark'));
  await ada.counts('.frame.dark', 2);
  await ada.gets(({ map }) => map.look.theme.selected, 0xffffff);
  await ada.set('usher-checkout', { theme: 'light' });
  await ada.counts('.frame.dark', 0);
  for (const [variable, value, part, colour] of [
    ['map-selected', 'light-dark(rebeccapurple, gold)', 'selected', 0x663399],
    ['map-held', '#cc0000', 'held', 0xcc0000],
    ['map-heat-7', '#010203', 'hottest', 0x010203],
    ['ground', 'transparent', 'ground', 0xffffff],
    ['surface', '#ffffee', 'ground', 0xffffee],
  ]) {
    await ada.run((_, [name, to]) => document.body.style.setProperty(`--usher-${name}`, to), [variable, value]);
    await ada.gets(({ map: { look: { theme } } }, name) => ({ ...theme, hottest: theme.heat[6] })[name], colour, part);
  }
});

test('a map alone sells with the page’s own buttons', async (t) => {
  const ada = await visitShop(t, await venue.night(), ['seat-map']);
  const call = (...words) => ada.run(({ $ }, [method, argument]) => $('usher-seat-map')[method](argument), words);
  assert.equal(await call('hold'), null);
  await ada.map.choose('A-1');
  await call('hold');
  await call('release');
  const { status, seat_ids } = await ada.hears('release');
  assert.deepEqual([status, seat_ids], ['released', ['A-1']]);
  await ada.map.choose('A-2');
  assert.deepEqual((await call('hold')).seat_ids, ['A-2']);
  await ada.page.mouse.click(...(await ada.map.show('A-3')));
  await ada.reads('#banner', 'Book or release the seats you hold first.');
  assert.equal((await call('book', { method: 'sandbox' })).status, 'booked');
  await ada.gets(eventsHeard, ['event', 'hold', 'release', 'hold', 'book']);
});

test('a moved element keeps running, and removed ones leave nothing running', async (t) => {
  const night = await venue.night(HALL, { waiting_room: OPEN_ROOM });
  const ada = await visitShop(t, night, ['queue', 'seat-map', 'checkout']);
  await ada.passQueue();
  await ada.hold('A-1');
  await ada.run(({ $, map, kept }) => {
    kept.map = map;
    $('main').append($('usher-seat-map'));
  });
  await ada.twoFrames();
  await ada.until(({ map, kept, intervals }) => map === kept.map && intervals.size > 0);

  await ada.run(({ $ }) => $('main').replaceChildren());
  await ada.gets(openSockets, 0);
  await ada.gets(({ intervals }) => intervals.size, 0);
  const requests = [];
  ada.page.on('request', (request) => requests.push(request.url()));
  await ada.page.clock.install();
  await ada.run(() => document.dispatchEvent(new Event('visibilitychange')));
  await ada.page.clock.runFor(60_000);
  assert.deepEqual([requests, ada.sockets.length], [[], 1]);
  await ada.put(night, 'checkout');
  await ada.reaches('held');
});

test('a payment of the shop’s own', async (t) => {
  const night = await venue.night();
  const ada = await visitShop(t, night);
  ada.expected.push(/not for buyers/);
  await ada.page.exposeFunction('bookInBackend', (hold) => night.book(hold));
  await ada.run(({ $ }) => {
    const errors = [new Error('Please give your <address>.'), new TypeError('not for buyers')];
    $('usher-checkout').append(Object.assign(document.createElement('input'), { slot: 'payment', id: 'own' }));
    $('usher-checkout').pay = async (hold) => {
      if (errors.length) throw errors.shift();
      await window['bookInBackend'](hold);
    };
  });
  assert.equal(await ada.page.isVisible('#own'), false);
  await ada.hold('A-1');
  await ada.finds('#own:visible');
  await ada.counts('#payment', 0);
  await ada.press('book');
  await ada.reads('.notice', 'Please give your <address>.');
  await ada.press('book');
  await ada.reads('.notice', /^We do not know whether/);
  await ada.book();
  assert.deepEqual((await ada.heard('book')).map(({ tickets }) => tickets.length), [1]);
});

test('a wrong event is explained in the buyer’s words, and can be replaced', async (t) => {
  const night = await venue.night();
  const ada = await visitShop(t, night, []);
  ada.expected.push(/status of 404|unknown_event/);
  await ada.put(new Night(venue, 'venue:2041-01-01'), 'seat-map', 'checkout');
  await ada.finds('usher-seat-map[data-state=failed]');
  await ada.reads('#curtain span', 'This event could not be found. The link may be out of date.');
  assert.deepEqual((await ada.heard('error')).map(({ code }) => code), ['unknown_event']);
  await ada.gets(({ $ }) => $('usher-checkout').offsetHeight, 0);
  await ada.run(({ $$ }, id) => $$('main > *').forEach((element) => (element.event = id)), night.id);
  await ada.mapIsReady();
});

test('a hold that expires is not reported as released', async (t) => {
  const ada = await visitShop(t, await venue.night(HALL, { hold_seconds: 1 }), ['checkout']);
  await ada.press('best');
  await ada.press('hold');
  await ada.hears('expire');
  await ada.reaches('choosing');
  assert.deepEqual(await ada.heard('release'), []);
});
