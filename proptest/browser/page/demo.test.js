// usher demo as a newcomer uses it: its screens, and a rush that survives the loss of nodes.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { PHONE, TIMEOUT, until } from '../harness/index.js';
import { DemoVisitor, LAPTOP, NODE_FAULTS, startDemo } from './support/demo.js';

const base = await startDemo({ after });

/** Where the console, the map and the buyers' page show errors. */
const ERRORS = '.notice.tone-bad:visible, .curtain:visible, #notice:visible';

/** Asserts that the panel is wholly on the screen, and checks the page. @param {DemoVisitor} visitor @param {string} name */
async function fitsPanel(visitor, name) {
  const hidden = await visitor.panel.evaluate((panel) => panel.lastElementChild.getBoundingClientRect().bottom - innerHeight);
  assert.ok(hidden <= 0, `${hidden}px of the panel are below the screen in ${name}`);
  await visitor.fits(name);
}

/** @param {import('../harness/index.js').Locator} links @returns {Promise<string[]>} */
const addressesOf = (links) => links.evaluateAll((/** @type {HTMLAnchorElement[]} */ all) => all.map((link) => link.href));

// In these two tests, a request that fails is a complaint of the browser, which fails the test.
test('no link of the banner leads to an error', async (t) => {
  const ada = await DemoVisitor.start(t, LAPTOP);
  const { page } = ada;
  await ada.arrive(base);
  const addresses = await addressesOf(page.getByRole('navigation', { name: 'Demo' }).getByRole('link'));
  assert.equal(addresses.length, 8);
  for (const address of addresses) {
    assert.ok((await page.goto(address)).ok(), address);
    await page.locator('h1').first().waitFor();
    if (new URL(address).pathname === '/') await ada.finds('usher-seat-map[data-state=ready]');
    assert.deepEqual(await page.locator(ERRORS).allInnerTexts(), [], address);
  }
});

test('no screen of the console shows an error, and the console leads back', async (t) => {
  const ada = await DemoVisitor.start(t, LAPTOP);
  const { page } = ada;
  const inFlight = new Set();
  page.on('request', (request) => inFlight.add(request));
  page.on('response', (response) => inFlight.delete(response.request()));
  page.on('requestfailed', (request) => inFlight.delete(request));

  /** Follows each link of a navigation, and returns how many it has. @param {import('../harness/index.js').Locator} navigation */
  async function followAll(navigation) {
    await navigation.waitFor();
    const links = await navigation.getByRole('link').all();
    for (const link of links) {
      await link.click();
      await until(`${page.url()} to load`, async () => {
        await ada.twoFrames();
        return inFlight.size === 0 && (await page.locator('.loading:visible').count()) === 0;
      });
      assert.deepEqual(await page.locator(ERRORS).allInnerTexts(), [], page.url());
    }
    return links.length;
  }

  await ada.arrive(base);
  await page.getByRole('link', { name: 'On-sale room' }).click();
  await page.locator('.onsale').waitFor();
  inFlight.clear(); // the requests of the page that was left never end
  assert.equal(await followAll(page.locator('.tabs').first()), 8);
  assert.equal(await followAll(page.getByRole('navigation', { name: 'Main' })), 9);
  assert.equal(await followAll(page.getByRole('navigation', { name: 'Operations' })), 9);

  await page.getByRole('link', { name: 'Cluster' }).click();
  await ada.sees(page.getByRole('heading', { name: 'Groups' }));
  await ada.fits('demo-cluster');
  await page.getByRole('link', { name: '← Demo' }).click();
  await ada.reads(/Start the rush/);
});

test('on a phone, one tap opens the panel between the map and the checkout', async (t) => {
  const ada = await DemoVisitor.start(t, { ...PHONE, viewport: { width: 390, height: 780 }, colorScheme: 'dark' });
  const { page } = ada;
  await ada.arrive(base);
  assert.equal(await ada.panel.isVisible(), false);
  await ada.use(page.getByRole('button', { name: 'Engine' }));
  for (const name of ['Start the rush', 'Zoom in', 'Best available']) await ada.sees(page.getByRole('button', { name }));
  await ada.sees(page.locator('#map'));
  await ada.inspect('demo-phone');

  await ada.use(page.getByRole('button', { name: 'Engine' }));
  await ada.sees(page.locator('[data-key=list]'));
  assert.equal(await ada.panel.isVisible(), false);
});

test('a rush sells out although nodes fail, and the audit finds only what is planted', async (t) => {
  const ada = await DemoVisitor.start(t, LAPTOP);
  const { page } = ada;
  ada.expected.push(...NODE_FAULTS);
  await ada.arrive(`${base}/?lang=en`);
  const firstShow = await page.locator('usher-seat-map').getAttribute('event');
  await ada.reads(/Leader/);
  await fitsPanel(ada, 'demo-before');
  await ada.inspect('demo-before');

  // The visitor stands in the same line as the crowd, and the map stays live for them.
  await ada.changeEvent('Start the rush');
  assert.equal(new URL(page.url()).searchParams.get('lang'), 'en');
  await ada.press('join');
  await ada.finds('usher-queue:is([data-queue=lobby], [data-queue=waiting], [data-queue=admitted])');
  await ada.sees(page.locator('#heat[aria-pressed=true]'));
  await fitsPanel(ada, 'demo-lobby');
  await ada.seesMoreSoldThan(4000);
  await ada.sees(page.locator('.status .count.is-booked'), /\d,\d{3}/);

  // The other two nodes go on without the leader.
  await ada.control('Kill the leader');
  const [, killed] = await ada.reads(/Lost the leader, (node-\d)\. Another took over in [\d.]+/);
  assert.equal(await ada.node('stopped'), killed);
  assert.notEqual(await ada.node('leader'), killed);
  await ada.seesMoreSoldThan((await ada.seesMoreSoldThan(0)) + 1000);
  await fitsPanel(ada, 'demo-failover');

  // One node alone sells nothing.
  const cut = await ada.node('leader');
  await ada.control(`Cut off ${cut}`);
  await ada.reads(/Two of three nodes are down\. Sales stop rather than risk selling a seat twice/);
  await ada.reads(/Claims a second ?0 granted/);
  await fitsPanel(ada, 'demo-no-quorum');

  await ada.control(`Bring back ${cut}`);
  await ada.control(`Bring back ${killed}`);
  await ada.mapIsReady();
  await ada.reads(/Sold out in/, 4 * TIMEOUT);
  await ada.reads(/with 3 replicas\.0 seats sold twice0 sales lostEqual replica digests/);
  await ada.sees(page.locator('.status .count.is-available'), /^0\s/);
  await fitsPanel(ada, 'demo-sold-out');
  await ada.inspect('demo-sold-out');

  await ada.control('Plant false sales');
  await ada.reads(/1 seat sold twice1 sale lostEqual replica digests/);
  await fitsPanel(ada, 'demo-planted');

  // A visitor of the first show gets a link to the rush.
  const bob = await DemoVisitor.start(t, LAPTOP);
  await bob.arrive(`${base}/?event=${firstShow}`);
  await bob.panel.getByRole('link', { name: 'Go to the rush' }).click();
  await bob.page.waitForURL(page.url().replace('&lang=en', ''));

  await ada.changeEvent('Reset');
  assert.equal(await page.locator('usher-seat-map').getAttribute('event'), firstShow);
  await ada.reads(/Start the rush.*Waiting room.*With\d/);
  await ada.sees(page.locator('#heat[aria-pressed=false]'));
  await fitsPanel(ada, 'demo-reset');
});
