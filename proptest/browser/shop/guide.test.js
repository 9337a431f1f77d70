// The pages of docs/guides/shop.md in Chromium, served by the guide's backend. proptest/product/guides follows the guide's commands.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Buyer, CONCERT, DESKTOP, folderInProject, freePort, guideCode, GUIDES_EVENT, GUIDES_SERVER, PHONE, Program, startShop, until } from './support/index.js';

const origin = `http://127.0.0.1:${await freePort()}`;
// The sample shop only provides Usher, a key, and an event with a waiting room.
const sample = await startShop({ usherFlags: ['--allowed-origin', origin] });
const here = (code, event = CONCERT) => code.replaceAll(GUIDES_SERVER, sample.server).replaceAll('http://127.0.0.1:3000', origin).replaceAll(GUIDES_EVENT, event);

const folder = folderInProject();
copyFileSync(join(sample.data, 'key.json'), join(folder, 'key.json'));
writeFileSync(join(folder, 'shop.mjs'), here(guideCode('3. Write the backend', 'js')));
const backend = new Program(process.execPath, ['shop.mjs'], { cwd: folder });
await backend.prints(/shop: ready/);
after(() => Promise.all([sample.stop(), backend.interrupt()]));

await sample.usher.putChart('metalist.playhouse', guideCode('1. Put an event on sale', 'csv'));

const PAGE = guideCode('4. Write the page', 'html');

/** Opens a page as shop.html. The guide's backend has no other files, so those of the bundler come from here. */
async function open(t, markup, { event = CONCERT, device = DESKTOP } = {}) {
  writeFileSync(join(folder, 'shop.html'), here(markup, event));
  const buyer = await Buyer.start(t, device);
  await buyer.page.route(`${origin}/built/**`, (route) => route.fulfill({ contentType: 'text/javascript', body: here(readFileSync(`.${new URL(route.request().url()).pathname}`, 'utf8')) }));
  await buyer.page.goto(origin);
  await buyer.mapIsReady();
  return buyer;
}

async function buy(buyer, seat) {
  await buyer.hold(seat);
  const { booking_id } = await buyer.book();
  const { holder_id, seat_ids } = await sample.usher.booking(booking_id);
  assert.deepEqual([holder_id, seat_ids], ['ada', [seat]]);
}

for (const [day, [name, device]] of Object.entries({ desktop: DESKTOP, phone: PHONE }).entries()) {
  test(`the page sells a seat of the guide's theatre, and shows its ticket: ${name}`, async (t) => {
    const prices = { Front: { amount: 4000, currency: 'EUR' }, Rear: { amount: 2500, currency: 'EUR' } };
    const { event_id } = await sample.usher.createEvent({ venue_id: 'metalist', event_date: `2030-08-0${day + 1}`, chart_id: 'metalist.playhouse', name: 'Twelfth Night', prices });
    const ada = await open(t, PAGE, { event: event_id, device });
    await ada.inspect(`guide-${name}`);
    await buy(ada, 'Stalls-B-6');
    await ada.page.locator('usher-checkout svg.qr').waitFor();
    await ada.inspect(`guide-${name}-booked`);
    await ada.page.reload();
    await ada.use(ada.page.getByText('My tickets', { exact: true }));
    await ada.page.locator('usher-tickets svg.qr').waitFor();
    await ada.inspect(`guide-${name}-tickets`);
  });
}

test('the page with a bundler sells through a waiting room', async (t) => {
  const ada = await open(t, `${PAGE.replace(/<script.*?<\/script>/gs, '')}<script type="module" src="/built/pages/bundled.js"></script>`);
  await ada.passQueue();
  await ada.inspect('guide');
  await buy(ada, 'west-1-1-2');
});

test('looks, language and texts change as the manual says', async (t) => {
  const changed = PAGE.replace('</style>', `${guideCode('Styling', 'css')}</style>`).replace(/<\/script>\s*$/, `${guideCode('Localization', 'js')}</script>`);
  const ada = await open(t, changed);
  const looks = await ada.page.locator('[data-key=join]').evaluate((button) => {
    const { backgroundColor, color, borderRadius } = getComputedStyle(button);
    return [button.closest('[lang]').getAttribute('lang'), backgroundColor, color, borderRadius];
  });
  assert.deepEqual(looks, ['de', 'rgb(255, 215, 0)', 'rgb(0, 0, 0)', '0px']);
  await ada.passQueue();
  await ada.page.getByRole('heading', { name: 'Wo möchten Sie sitzen?' }).waitFor();
  await ada.inspect('guide-looks');
  await buy(ada, 'west-1-1-1');
  await ada.page.getByRole('heading', { name: 'Thank you, ada' }).waitFor();
});

test('React in StrictMode has one connection while it is mounted, none after, and sells a seat', async (t) => {
  const ada = await open(t, '<!doctype html><html lang="en"><title>React</title><div id="root"></div><script type="module" src="/built/pages/page.js"></script>');
  const { page, sockets } = ada;
  await ada.passQueue();
  await ada.hold('west-1-1-3');
  assert.equal(sockets.length, 1);

  await Promise.all([sockets[0].waitForEvent('close'), page.getByRole('button', { name: 'Hide the seats' }).click()]);
  const requests = [];
  page.on('request', (request) => requests.push(request.url()));
  await page.waitForTimeout(2000); // a visit without a websocket would poll by now
  assert.deepEqual([requests, sockets.length], [[], 1]);

  await page.getByRole('button', { name: 'Show the seats' }).click();
  await ada.reaches('held');
  const { booking_id } = await ada.book();
  assert.deepEqual((await sample.usher.booking(booking_id)).seat_ids, ['west-1-1-3']);
  assert.equal(await until('onBook', () => page.locator('main > output').innerText()), booking_id);
  assert.deepEqual(sockets.map((socket) => socket.isClosed()), [true, false]);
});
