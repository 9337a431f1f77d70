// What a phone has room for, upright and on its side.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Buyer, eur, openTheatre, PHONE, Server, until } from './support/index.js';

const demo = await Server.start({ after }, { command: 'demo', flags: ['--no-buyers'], keys: false });
const theatre = await openTheatre();

const arrive = (t, width, height) => Buyer.start(t, { ...PHONE, deviceScaleFactor: 1, viewport: { width, height } });

async function openDemo(t, width, height) {
  await until('the demo’s events', () => fetch(demo.base).then(async (page) => (await page.text()).includes('Stadium'), () => false));
  const buyer = await arrive(t, width, height);
  await buyer.page.goto(demo.base);
  await buyer.mapIsReady();
  return buyer;
}

/** Waits until the map has at least this part of the window's height, and its buttons can be reached. */
async function hasMap(buyer, part) {
  const { page } = buyer;
  await until(`a map of ${part} of the window's height`, async () => (await page.locator('#map').boundingBox()).height >= part * page.viewportSize().height);
  for (const key of ['list', 'zoom-in', 'zoom-out', 'zoom-all']) await buyer.sees(page.locator(`[data-key=${key}]`));
}

for (const [width, height] of [[750, 390], [667, 331], [844, 390]]) {
  test(`the map has most of a window of ${width}×${height}, also while seats are held`, async (t) => {
    const ada = await openDemo(t, width, height);
    const { page } = ada;
    const look = (name) => (width === 750 ? ada.fits(name) : ada.inspect(name)); // axe sees the smallest and the largest
    await hasMap(ada, 0.6);
    const drawn = await page.locator('#map').evaluate((/** @type {any} */ { seatMap: { view } }) => (view.box.bottom - view.box.top) * view.scale);
    assert.ok(drawn > height / 2, `the stadium is ${drawn}px high`);
    await ada.sees(page.locator('.legend li'), /€/);
    await look(`low-${width}`);

    await ada.press('prices');
    await ada.sees(page.getByLabel('Highest price'));
    await look(`low-${width}-filter`);
    await ada.press('list');
    await ada.sees(page.locator('.section > summary'));
    await look(`low-${width}-list`);
    await ada.press('list');

    await ada.reveal('best');
    await ada.press('best');
    await ada.reveal('hold');
    await ada.press('hold');
    await ada.reaches('held');
    await ada.closeSheet();
    await hasMap(ada, 0.5);
    await look(`low-${width}-held`);
  });
}

test('the demo’s links are in one row on a phone', async (t) => {
  const ada = await openDemo(t, 390, 750);
  const tops = await ada.page.locator('.banner a').evaluateAll((/** @type {HTMLElement[]} */ links) => links.map((link) => link.offsetTop));
  assert.deepEqual(tops, Array(8).fill(tops[0]));
  await ada.inspect('demo-banner');
  await ada.use(ada.page.getByRole('link', { name: 'Docs' })); // the last one, to which the row has to scroll
  await ada.page.waitForURL(/\/docs/);
});

test('a button in the sheet’s head leaves the sheet open, and a tap beside it closes it', async (t) => {
  const ada = await arrive(t, 390, 750);
  const { page } = ada;
  await theatre.open(ada, 'ada', await theatre.night());
  await ada.mapIsReady();
  await ada.hold('A-2');
  await ada.finds('usher-checkout[data-sheet=open]');
  await ada.press('extend');
  assert.equal(await page.locator('usher-checkout').getAttribute('data-sheet'), 'open');
  await ada.use(page.locator('usher-checkout .head h2'));
  await ada.finds('usher-checkout[data-sheet=closed]');
});

for (const [width, height, name] of /** @type {const} */ ([[390, 750, 'Stalls'], [750, 340, 'Orchestersessel']])) {
  test(`the inset of a tall chart breaks no word and covers no button at ${width}×${height}`, async (t) => {
    const seats = (r) => [1, 2, 3, 4].map((n) => ({ seat_id: `${r}-${n}`, number: String(n), category: 'cat1', x: n * 10, y: r * 12 }));
    const rows = Array.from({ length: 40 }, (_, r) => ({ name: String(r + 1), seats: seats(r + 1) }));
    const chart_id = `metalist.tall-${width}`;
    await theatre.usher.putChart(chart_id, { categories: [{ name: 'cat1' }], sections: [{ name, rows }] });
    const ada = await arrive(t, width, height);
    const { page } = ada;
    await theatre.open(ada, 'ada', await theatre.night({ chart_id, prices: { cat1: eur(40) } }));
    await ada.mapIsReady();
    await page.locator('usher-seat-map').evaluate((map) => (map.style.height = 'calc(100dvh - 7rem)')); // as in the guide
    await ada.press('zoom-in');
    const label = page.locator('.inset b', { hasText: name });
    await ada.sees(label);
    const shown = await label.evaluate((b) => {
      const text = new Range();
      text.selectNodeContents(b);
      return { lines: text.getClientRects().length, cut: b.scrollWidth > b.clientWidth };
    });
    assert.deepEqual(shown, { lines: 1, cut: false });
    const [inset, zoom] = await Promise.all(['.inset', '.zoom'].map((part) => page.locator(part).boundingBox()));
    assert.ok(inset.y + inset.height <= zoom.y || inset.x + inset.width <= zoom.x, 'the inset and the zoom buttons overlap');
    await ada.inspect(`inset-${width}`);
  });
}
