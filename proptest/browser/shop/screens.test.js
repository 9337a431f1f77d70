// How the pages look in other colours, languages and states, and how soon they are there. The shop runs without a bundler here.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Buyer, buyerToken, CONCERT, DERBY, DESKTOP, freePort, PHONE, startShop, until } from './support/index.js';

// The last test starts it again at the same ports. The system could give away ports of its own choice in between.
const ports = { port: await freePort(), usherPort: await freePort() };
let shop = await startShop({ bundled: false, ...ports });
after(() => shop.stop());

/** Returns a computed style. A render can replace the element after the locator has found it, and a detached element has none. */
const styleOf = (locator, property) => until(`the ${property} of ${locator}`, () => locator.evaluate((element, name) => getComputedStyle(element)[name], property));

/** Returns how bright an element's text is, from 0 to 255. */
const brightness = async (locator) => Number(/\d+/.exec(await styleOf(locator, 'color'))[0]);

async function pick(buyer, menu, choice) {
  await buyer.use(buyer.page.locator('summary', { hasText: menu }));
  await Promise.all([buyer.page.waitForEvent('load'), buyer.use(buyer.page.getByRole('link', { name: choice }))]);
  await buyer.mapIsReady();
}

test('dark, by the shop’s switch', async (t) => {
  const ada = await Buyer.start(t);
  const heading = ada.page.locator('usher-checkout h2');
  await shop.open(ada, 'Ada', DERBY);
  assert.ok((await brightness(heading)) < 100);
  await pick(ada, 'Colours', 'Dark');
  assert.ok((await brightness(heading)) > 200);
  await ada.inspect('dark');
  await ada.hold('west-1-3-3');
  await ada.inspect('dark-payment');
});

test('right-to-left, by the shop’s switch', async (t) => {
  const leila = await Buyer.start(t);
  const { page } = leila;
  await shop.open(leila, 'leila', DERBY);
  await pick(leila, 'English', 'العربية');
  await leila.choose('west-1-4-3');
  for (const text of [page.locator('usher-checkout h2'), page.locator('[data-key=list]'), page.locator('footer').last()]) {
    assert.match(await text.innerText(), /\p{Script=Arabic}/u);
    assert.equal(await styleOf(text, 'direction'), 'rtl');
  }
  await leila.inspect('right-to-left');
  await leila.press('hold');
  await leila.book();
  await leila.inspect('right-to-left-booked');
});

/** Runs in the page. It returns a set, to which it adds what is in motion at any frame. A flash that stands still is no motion. */
function watchMotion() {
  const roots = [...document.querySelectorAll('usher-seat-map, usher-checkout')].map((element) => element.shadowRoot);
  const moves = (animation) => !animation.effect.target.matches('.probe') && new Set(animation.effect.getKeyframes().map((frame) => JSON.stringify({ ...frame, offset: 0, computedOffset: 0 }))).size > 1;
  const moved = new Set();
  (function look() {
    if (roots.some((root) => /** @type {any} */ (root.getElementById('map'))?.seatMap.move)) moved.add('map');
    if (roots.some((root) => root.getAnimations().some(moves))) moved.add('styles');
    requestAnimationFrame(look);
  })();
  return moved;
}

for (const [reducedMotion, seat, moved] of /** @type {const} */ ([['no-preference', 'west-1-5-3', ['map', 'styles']], ['reduce', 'west-1-6-3', []]])) {
  test(`motion on a phone: ${reducedMotion}`, async (t) => {
    const mia = await Buyer.start(t, { ...PHONE, reducedMotion });
    await shop.open(mia, `mia-${reducedMotion}`, DERBY);
    const seen = await mia.page.evaluateHandle(watchMotion);
    await mia.choose(seat);
    await mia.reveal('hold');
    await mia.press('hold');
    await mia.reveal('book');
    await mia.closeSheet();
    assert.deepEqual(await seen.evaluate((all) => [...all].sort()), moved);
  });
}

test('the queue, in German', async (t) => {
  const bob = await Buyer.start(t, { ...DESKTOP, locale: 'de-AT' });
  await shop.usher.setRoom(CONCERT, { state: 'paused' });
  for (let i = 0; i < 11; i++) await shop.usher.joinQueue(CONCERT, { holder_id: `other-${i}` });
  await shop.open(bob, 'Bob', CONCERT);
  await bob.press('join');
  await bob.finds('usher-queue[data-queue=waiting] [part=frame][lang=de]');
  await bob.inspect('queue');
});

test('sold out, while the buyer looks', async (t) => {
  const { usher } = shop;
  await usher.putChart('metalist.club', `row,seats,category\n${[...'ABCDEFGH'].map((row) => `${row},1-16,Club\n`).join('')}`);
  const { event_id } = await usher.createEvent({ venue_id: 'metalist', event_date: '2030-07-01', chart_id: 'metalist.club', name: 'An evening in the club', prices: { Club: { amount: 2500, currency: 'EUR' } } });
  const eve = await Buyer.start(t);
  await shop.open(eve, 'Eve', event_id);
  for (const row of 'ABCDEFGH') {
    const { hold_id } = await usher.reserve({ event_id, seat_ids: Array.from({ length: 16 }, (_, i) => `${row}-${i + 1}`), holder_id: 'others' });
    await usher.book({ hold_id, payment: { method: 'sandbox' } });
  }
  await eve.page.getByRole('heading', { name: 'Sold out' }).waitFor();
  await eve.page.locator('.flashes:empty').waitFor({ state: 'attached' }); // the rings around the sold seats are gone
  await eve.inspect('sold-out');
});

test('floors, the price filter, and the view from a seat', async (t) => {
  const { usher } = shop;
  const view = 'https://pictures.test/stalls.svg';
  const rows = (floor, section, category, picture) => [...'ABCD'].map((row) => `${floor},${section},${row},1-12,${category},${picture}\n`).join('');
  await usher.putChart('metalist.theatre', `floor,section,row,seats,category,view\n${rows('Ground', 'Stalls', 'Front', view)}${rows('Balcony', 'Circle', 'Rear', '')}`);
  const prices = { Front: { amount: 8000, currency: 'EUR' }, Rear: { amount: 2000, currency: 'EUR' } };
  const { event_id } = await usher.createEvent({ venue_id: 'metalist', event_date: '2030-07-02', chart_id: 'metalist.theatre', name: 'An evening at the theatre', prices });
  const ada = await Buyer.start(t);
  const { page } = ada;
  ada.faked.push(new URL(view).origin);
  await page.route(view, (route) => route.fulfill({ contentType: 'image/svg+xml', body: '<svg xmlns="http://www.w3.org/2000/svg" width="600" height="340"><rect width="600" height="340" fill="teal"/></svg>' }));
  await page.goto(`${shop.server}/?event=${event_id}#token=${buyerToken(shop.key, { holder_id: 'ada', events: [event_id] })}`);
  await ada.mapIsReady();
  await ada.press('list');
  await ada.use(page.locator('.section > summary').first());
  await ada.use(page.locator('.row > summary').first());
  await ada.use(page.locator('.seat').first());
  await ada.press('prices');
  await page.getByLabel('Highest price').selectOption('2000');
  await ada.finds('#floors:not([hidden])');
  await ada.inspect('floors-and-filter');
  await ada.press('view');
  await page.locator('dialog.view img').waitFor();
  await ada.inspect('view');
});

for (const [name, device] of Object.entries({ desktop: DESKTOP, phone: { ...PHONE, colorScheme: /** @type {const} */ ('dark') } })) {
  test(`Usher’s own page, with a buyer’s token: ${name}`, async (t) => {
    const buyer = await Buyer.start(t, device);
    const token = buyerToken(shop.key, { holder_id: name, events: [DERBY] });
    await buyer.page.goto(`${shop.server}/?event=${DERBY}#token=${token}`);
    await buyer.mapIsReady();
    await buyer.inspect(`usher-${name}`);
    await buyer.choose(name === 'phone' ? 'west-3-4-4' : 'west-3-4-5');
    if (name === 'phone') await buyer.press('open'); // the sheet shows the ticket types first
    await buyer.press('hold');
    await buyer.seesWithoutScrolling('book');
    await buyer.inspect(`usher-${name}-payment`);

    await buyer.book();
    if (name === 'phone') await buyer.press('sheet'); // it covers the header
    await buyer.press('my-tickets');
    await buyer.page.locator('dialog usher-tickets svg.qr').waitFor();
    await buyer.inspect(`usher-${name}-tickets`);
    await buyer.press('close');
    await buyer.finds('usher-checkout svg.qr');
  });
}

test('the time until a seat can be chosen on a slow phone’s network', async (t) => {
  const buyer = await Buyer.start(t, PHONE);
  const { page } = buyer;
  await page.addInitScript(() => new MutationObserver(() => {
    if (document.querySelector('usher-seat-map[data-state=ready]')) performance.mark('ready');
  }).observe(document, { subtree: true, attributeFilter: ['data-state'] }));
  const network = await page.context().newCDPSession(page);
  await network.send('Network.enable');
  await network.send('Network.emulateNetworkConditions', { offline: false, latency: 560, downloadThroughput: 1_400_000 / 8, uploadThroughput: 675_000 / 8 });
  let [files, bytes] = [0, 0];
  network.on('Network.loadingFinished', ({ encodedDataLength }) => ([files, bytes] = [files + 1, bytes + encodedDataLength]));
  await page.context().addCookies([{ name: 'shop-name', value: 'Sue', url: shop.origin }]);
  await page.goto(`${shop.origin}/event?id=${DERBY}`);
  await buyer.finds('usher-seat-map[data-state=ready]');
  // It depends on how busy the machine is, so it is only shown.
  t.diagnostic(`a seat can be chosen after ${((await page.evaluate(() => performance.getEntriesByName('ready')[0].startTime)) / 1000).toFixed(1)} s, with ${files} requests and ${Math.round(bytes / 1000)} KB (1.4 Mbit/s, 560 ms, empty cache)`);
  await buyer.choose('west-3-4-6');
});

test('a lost connection is shown, and the buyer goes on when Usher is back', async (t) => {
  const kim = await Buyer.start(t);
  kim.expected.push(/net::ERR_CONNECTION_(REFUSED|RESET)|WebSocket connection|status of (426|503)/); // 426: the client asks why a websocket has failed
  await shop.open(kim, 'Kim', DERBY);
  await kim.choose('west-1-8-1');
  await shop.stop();
  await kim.finds('usher-seat-map[data-live=stale]');
  await kim.inspect('lost-connection');

  shop = await startShop({ bundled: false, data: shop.data, ...ports });
  await kim.mapIsReady();
  await kim.press('hold');
  assert.deepEqual((await kim.book()).seat_ids, ['west-1-8-1']);
});
