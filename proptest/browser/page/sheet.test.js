// The checkout as a bottom sheet on a phone, mostly in a page that has no CSS for the elements.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { visit, visitShop } from './support/buyer.js';
import { eur, HALL, OPEN_ROOM, Venue } from './support/venue.js';

/** @typedef {import('./support/buyer.js').ProbingBuyer} Buyer */

const venue = await Venue.start({ after });
const NARROW = { viewport: { width: 390, height: 750 } };

/** @param {Buyer} buyer @param {string[]} selectors */
const sees = (buyer, ...selectors) => buyer.gets(({ $$, inSight }, all) => all.filter((one) => !$$(one).some(inSight)), [], selectors);
/** @param {Buyer} buyer @param {string} key */
const cannotSee = (buyer, key) => buyer.gets(({ $$, inSight }, one) => $$(`[data-key=${one}]`).map(inSight), [false], key);

async function withSheet(t, night) {
  const buyer = await visitShop(t, night, ['seat-map', 'checkout'], NARROW);
  await buyer.sheetIs('closed');
  return buyer;
}

test('it shows what matters, from the queue to the booking', async (t) => {
  const night = await venue.night(HALL, { waiting_room: OPEN_ROOM, ticket_types: { child: { Stalls: eur(10) } } });
  await night.call('PATCH', '/room', { state: 'paused' });
  const ada = await visitShop(t, night, ['seat-map', 'queue', 'checkout'], { ...NARROW, reducedMotion: 'no-preference' });
  await ada.press('join');
  await sees(ada, '.position strong');
  await cannotSee(ada, 'leave');
  await ada.hasTitle(/^No\. 1 in the queue · Shop$/);

  await night.call('PATCH', '/room', { state: 'open' });
  await ada.sheetIs('closed');
  await ada.reads('#basket-title', 'It is your turn');
  await ada.hasTitle(/^It is your turn · \d+:\d\d · Shop$/);
  await sees(ada, '#basket-title', '#basket .timer');
  await cannotSee(ada, 'turn-leave');
  await ada.until(({ $ }) => !$('usher-queue').checkVisibility());

  await ada.map.choose('A-1');
  await sees(ada, '.foot .total strong');
  await cannotSee(ada, 'hold'); // not before the ticket types
  await ada.press('open');
  await ada.sheetIs('open');
  await sees(ada, '[data-key=type-0]');
  await ada.hold();
  await sees(ada, '#basket .timer', '#payment', '[data-key=book]');
  await ada.hasTitle(/^\d:\d\d left to book · Shop$/);
  await ada.press('sheet');
  await ada.sheetIs('closed');
  await sees(ada, '#basket .timer', '.foot .total strong');
  await cannotSee(ada, 'release');
  await ada.press('open');
  await ada.book();
  await sees(ada, 'svg.qr');
  await ada.hasTitle(/^Shop$/);
  assert.doesNotMatch(await ada.page.innerText('#basket'), /tkt_|book_/);
});

test('it opens and closes by drag, by keyboard and by a touch of the page', async (t) => {
  const ada = await withSheet(t, await venue.night());
  const { mouse } = ada.page;
  async function drag(key, down) {
    const { x, y, width, height } = await ada.run(({ $ }, one) => $(`[data-key=${one}]`).getBoundingClientRect().toJSON(), key);
    await mouse.move(x + width / 2, y + height / 2);
    await mouse.down();
    await mouse.move(x + width / 2, y + height / 2 + down, { steps: 2 });
    await mouse.up();
  }
  await drag('open', -200);
  await ada.sheetIs('open');
  await drag('best', 20);
  await ada.sheetIs('closed');
  await ada.reaches('choosing');
  assert.deepEqual(await ada.heard('select'), [], 'a drag has pressed a button');

  await ada.keysAt('[data-key=sheet]', 'Enter');
  await ada.sheetIs('open');
  await ada.keys('Tab', 'Escape');
  await ada.sheetIs('closed');
  await ada.finds('[data-key=sheet]:focus');
  await ada.keys('Tab'); // into the details
  await ada.sheetIs('open');
  await mouse.click(2, 2);
  await ada.sheetIs('closed');
});

test('the end of the page can be scrolled above it', async (t) => {
  const ada = await withSheet(t, await venue.night());
  await ada.run(({ $ }) => {
    document.body.append(Object.assign(document.createElement('footer'), { textContent: 'Terms' }));
    $('main').style.paddingBottom = '900px';
  });
  for (const height of ['auto', '100%']) {
    await ada.until(({ $ }, ofPage) => {
      $('html').style.height = $('body').style.height = ofPage;
      scrollTo(0, 1e5);
      return $('footer').getBoundingClientRect().bottom <= $('.docked').getBoundingClientRect().top + 1;
    }, height);
  }
  await ada.until(({ $ }) => $('html').style.getPropertyValue('--usher-sheet-height') === `${$('.docked').offsetHeight}px`);
  await ada.run(({ $ }) => $('main').replaceChildren());
  await ada.gets(({ $, intervals }) => [document.adoptedStyleSheets.length, $('html').style.cssText, intervals.size], [0, 'height: 100%;', 0]);
});

test('it stays above the on-screen keyboard, and does not close it', async (t) => {
  const ada = await withSheet(t, await venue.night(HALL, { allow_guessable: true, vouchers: { TEN: { percent: 10 } } }));
  await ada.map.choose('A-1', 'A-2');
  await ada.run(({ $, kept }) => {
    $('.voucher').open = true;
    kept.field = $('[data-key=voucher]');
    kept.field.focus();
    kept.field.addEventListener('blur', () => (kept.blurred = true));
  });
  await ada.sheetIs('open');
  // The browser has no keyboard to show, so the test changes the visual viewport as one does.
  await ada.run(() => Object.defineProperty(visualViewport, 'height', { value: 260 }).dispatchEvent(new Event('resize')));
  await ada.until(({ inSight, kept: { field } }) => inSight(field) && field.getBoundingClientRect().bottom <= 260);
  await ada.page.dispatchEvent('[data-key=remove-1]', 'click'); // without moving the focus
  await ada.counts('.chosen li', 1);
  assert.ok(await ada.run(({ kept }) => kept.field.matches(':focus') && !kept.blurred));
});

test('it leaves other layouts alone, and the tab’s title if the page says so', async (t) => {
  const [night, other] = [await venue.night(), await venue.night()];
  const ada = await withSheet(t, night);
  await ada.run(({ $ }) => $('usher-checkout').setAttribute('tab-title', 'off'));
  await ada.hold('A-1');
  assert.equal(await ada.page.title(), 'Shop');

  /** @type {import('./support/buyer.js').Script[]} */
  const layouts = [
    ({ $ }) => $('usher-checkout').setAttribute('sheet', 'off'),
    ({ $ }) => ($('main').style.transform = 'translateZ(0)'),
    ({ $ }) => ($('usher-checkout').style.width = '60%'),
    ({ $ }) => $('usher-seat-map').remove(),
    ({ $ }, event) => $('main').append(Object.assign($('usher-checkout').cloneNode(), { event })),
  ];
  async function layOut(layout) {
    await ada.page.reload();
    await ada.run(({ $ }) => ($('main').hidden = true)); // the elements must first see the finished layout
    await ada.put(other, 'seat-map', 'checkout');
    await ada.run(layout, night.id);
    await ada.set('main', { hidden: false });
    await ada.finds('[data-key=best]');
    await ada.twoFrames();
  }
  await layOut(() => {});
  await ada.sheetIs('closed');
  for (const layout of layouts) {
    await layOut(layout);
    await ada.counts('.docked, usher-checkout[data-sheet]', 0);
    await ada.gets(() => document.adoptedStyleSheets.length, 0);
  }
});

test('best available finds wheelchair places, and then offers standing room', async (t) => {
  const house = structuredClone(HALL);
  const { seats } = house.chart.sections[0].rows[0];
  Object.assign(seats[6], { accessible: true });
  Object.assign(seats[7], { companion: true });
  const night = await venue.night(house);
  const ada = await withSheet(t, night);
  for (const key of ['open', 'best-wheelchair', 'best']) await ada.press(key);
  await ada.sheetIs('closed');
  assert.deepEqual((await ada.hears('select')).seats, [{ seat_id: 'A-7' }, { seat_id: 'A-8' }]);

  await night.hold(seats.map((seat) => seat.seat_id));
  await ada.press('next-best');
  await ada.sheetIs('open');
  await ada.reads('#basket-title', 'Only standing room is left');
  await ada.press('best-area-0');
  await ada.hold();
  assert.deepEqual((await ada.heard('hold')).map((hold) => hold.areas), [[{ area_id: 'pit', quantity: 2 }]]);
});

for (const [width, height] of [[320, 568], [360, 640]]) {
  test(`at ${width}×${height}, a hold of six seats shows the countdown, the form and Book together`, async (t) => {
    const ada = await visit(t, await venue.night(), { viewport: { width, height } });
    await ada.press('sheet');
    for (let seats = 2; seats < 6; seats++) await ada.press('best-quantity-more');
    await ada.holdBest();
    await ada.counts('.chosen li', 6);
    await ada.sheetIs('open');
    await sees(ada, '.timer', '#payment', '[data-key=book]');
  });
}
