// usher demo survives its visitor: what they cancel and cut off, and a restart with the same data.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PHONE, Server, until } from '../harness/index.js';
import { DemoVisitor, LAPTOP, NODE_FAULTS } from './support/demo.js';

/** @param {import('../harness/index.js').Scope} t */
const startQuietDemo = (t) => Server.start(t, { command: 'demo', flags: ['--no-buyers'], keys: false });

/** The demo ends before the page does, which may be polling it. @param {import('../harness/index.js').Scope} t @param {import('../harness/index.js').Device} device */
async function startVisitor(t, device) {
  const visitor = await DemoVisitor.start(t, device);
  visitor.expected.push(...NODE_FAULTS, /ERR_CONNECTION_REFUSED/);
  return visitor;
}

/** Returns the events that are not cancelled. @param {Server} demo */
const programmeOf = async (demo) => (await demo.call('GET', '/v1/events')).items.filter(({ status }) => status !== 'cancelled');

/** Opens the front page, and returns the event that its map, its banner and its panel agree on. @param {DemoVisitor} visitor @param {Server} demo */
async function matchOf(visitor, demo) {
  await visitor.arrive(demo.base);
  await visitor.reads(/Start the rush/);
  const shown = await visitor.page.locator('usher-seat-map').getAttribute('event');
  const tab = await visitor.page.locator('.banner [aria-current=page]').getAttribute('href');
  assert.equal(new URL(tab, demo.base).searchParams.get('event'), shown);
  assert.equal((await demo.call('GET', '/demo/state')).event_id, shown);
  await visitor.hasTitle(/Metalist – Dynamo/);
  await visitor.page.goto('about:blank');
  return shown;
}

test('after a restart, the page, the banner and the panel show one match', async (t) => {
  const demo = await startQuietDemo(t);
  const ada = await startVisitor(t, LAPTOP);
  const first = await matchOf(ada, demo);
  const shows = await programmeOf(demo);

  // The match is no longer the earliest event.
  const later = shows.at(-1).event_date;
  await demo.call('PATCH', `/v1/events/${first}`, { event_date: later });
  assert.equal(await matchOf(ada, demo), first);

  for (const { event_id } of shows) await demo.call('POST', `/v1/events/${event_id}/cancel`, { reason: 'Rain' });
  await ada.page.goto(demo.base);
  await ada.sees(ada.page.locator('.banner p'), /This show is off sale/);
  await ada.fits('demo-cancelled');
  await ada.page.goto('about:blank');
  await demo.kill();
  await demo.run();
  assert.notEqual(await matchOf(ada, demo), first);
  const names = (/** @type {{name: string}[]} */ events) => events.map(({ name }) => name).sort();
  assert.deepEqual(names(await programmeOf(demo)), names(shows));
});

test('the counter sells for cash and card', async (t) => {
  const demo = await startQuietDemo(t);
  const { page } = await startVisitor(t, LAPTOP);
  const { event_id } = await demo.call('GET', '/demo/state');
  await page.goto(`${demo.base}/console/events/${event_id}/counter`);
  for (const keys of [['e'], ['k']]) {
    await page.locator('.counter-grid input:focus').waitFor();
    for (const key of ['1', 'Enter']) await page.keyboard.press(key);
    await page.getByText(/Held for \d/).waitFor();
    for (const key of [...keys, 'Enter']) await page.keyboard.press(key);
    await page.getByText('Sold 1 ticket').waitFor();
    await page.reload();
  }
  const { items } = await demo.call('GET', `/v1/bookings?event_id=${event_id}`);
  assert.deepEqual(items.map(({ payment_method }) => payment_method), ['cash', 'card']);
});

test("the theatre's counter says that a box is sold whole", async (t) => {
  const demo = await startQuietDemo(t);
  const ada = await startVisitor(t, LAPTOP);
  const { page } = ada;
  ada.expected.push(/status of 409/);
  await demo.call('GET', '/demo/state');
  const { event_id } = (await programmeOf(demo)).find(({ name }) => name === 'The Cherry Orchard');
  await page.goto(`${demo.base}/console/events/${event_id}/counter`);
  const boxSeats = page.locator('.counter-grid input:focus');
  await boxSeats.fill('2');
  await page.getByText('Box: a box or table is only sold whole, with 4 seats.').waitFor();
  await ada.fits('demo-counter-box');
  await boxSeats.fill('4');
  await page.keyboard.press('Enter');
  await page.getByText(/Held for \d/).waitFor();
  await page.close(); // it is still reading the hold, and the demo stops first
});

test('a key of the visitor closes neither the page nor the console', async (t) => {
  const demo = await startQuietDemo(t);
  const ada = await startVisitor(t, LAPTOP);
  await ada.page.goto(`${demo.base}/console/operations/keys`);
  await ada.page.getByRole('button', { name: 'New key' }).click();
  const dialog = ada.page.getByRole('dialog');
  await dialog.getByLabel('Name').fill('Mine');
  assert.doesNotMatch(await dialog.innerText(), /stops trusting|will stop/);
  await ada.fits('demo-first-key');
  await dialog.getByRole('button', { name: 'Create key' }).click();
  await dialog.getByRole('button', { name: 'Done' }).click();
  await ada.page.getByRole('cell', { name: 'Mine' }).waitFor();

  await ada.arrive(demo.base);
  for (const key of ['best', 'hold']) await ada.press(key);
  await ada.book();
  await ada.page.getByRole('link', { name: 'On-sale room' }).click();
  await ada.page.locator('.onsale').waitFor();
});

test("a mail's link opens the tickets for the match, where the panel has no map", async (t) => {
  const demo = await startQuietDemo(t);
  const { event_id } = await demo.call('GET', '/demo/state');
  const { hold_id } = await demo.call('POST', '/v1/reservations', { event_id, best: { quantity: 1 }, holder_id: 'ada' });
  await demo.call('POST', '/v1/bookings', { hold_id, email: 'ada@example.org', payment: { method: 'sandbox' } });
  await until('the mail', async () => (await (await fetch(`${demo.base}/mail`)).text()).includes('ada@example.org'));
  const ada = await startVisitor(t, PHONE);
  const { page } = ada;
  ada.expected.push(/^Blocked script execution/); // that of the harness: mail may run none
  await page.goto(`${demo.base}/mail`);
  await page.locator('li a').click();
  const link = await page.locator('a[href*="#order="]').first().getAttribute('href');

  // The panel's script may run before the map is removed, or after.
  await page.goto(link);
  await ada.sees(page.locator('.ticket svg.qr'));
  await page.evaluate((script) => import(script), '/demo/panel.js?late');
});

test('the panel claims a failover only when another node has led', async (t) => {
  const demo = await startQuietDemo(t);
  const ada = await startVisitor(t, LAPTOP);
  await ada.arrive(demo.base);
  const press = (/** @type {string} */ path) => demo.call('POST', `/demo/nodes/${path}`);
  const leader = () => until('a leader', async () => (await demo.call('GET', '/demo/state')).nodes.find(({ leads }) => leads)?.id);

  // On a busy machine, an election may be quicker than the leader's return.
  await until('a leader that is back in time', async () => {
    const lost = await leader();
    await press(`${lost}/cut`);
    await press(`${lost}/restore`);
    await ada.reads(new RegExp(`Lost the leader, ${lost}\\..*(took over|leads again)`));
    return (await leader()) === lost;
  });
  await ada.reads(/It was back before another took over/);
  await ada.fits('demo-back-in-time');

  // Without a majority there is no failover to time.
  const lost = await leader();
  const other = lost === 'node-1' ? 'node-2' : 'node-1';
  await press(`${lost}/cut`);
  await press(`${other}/cut`);
  await ada.reads(/Two of three nodes are down/);
  await ada.control(`Bring back ${other}`);
  await ada.reads(/Leader/);
  await ada.reads(/Stop the leader in the middle of the sale/);
});

const TABLET = { viewport: { width: 1000, height: 700 } };

/** Waits until a ticket's code is in sight, and scans it. @param {DemoVisitor} visitor @param {string} name */
async function seesTicket(visitor, name) {
  await visitor.reaches('booked');
  await visitor.sees(visitor.page.locator('.ticket svg.qr'));
  await visitor.fits(name);
  await visitor.scan(await visitor.page.locator('.ticket').first().getAttribute('data-ticket'));
}

test("the open panel covers neither a turn, a payment's result nor a ticket's code", async (t) => {
  const demo = await startQuietDemo(t);
  const openPanel = (/** @type {DemoVisitor} */ visitor) => visitor.use(visitor.page.getByRole('button', { name: 'Engine' }));
  const ada = await startVisitor(t, PHONE);
  await ada.arrive(demo.base);
  await openPanel(ada);
  await ada.reveal('best');
  for (const key of ['best', 'open', 'hold', 'book']) await ada.press(key);
  await seesTicket(ada, 'demo-booked-phone');
  await ada.sees(ada.page.getByText('You are going!'));
  await ada.page.goto('about:blank');

  // In a narrow window, the panel stands in the checkout's place.
  const { event_id } = await demo.call('GET', '/demo/state');
  await demo.call('PATCH', `/v1/events/${event_id}`, { waiting_room: { max_active: 5, new_per_minute: 600 } });
  await demo.call('PATCH', `/v1/events/${event_id}/room`, { state: 'paused' });
  const bob = await startVisitor(t, TABLET);
  await bob.arrive(demo.base);
  await bob.press('join');
  await bob.finds('usher-queue[data-queue=waiting]');
  await openPanel(bob);
  await demo.call('PATCH', `/v1/events/${event_id}/room`, { state: 'open' });
  for (const key of ['best', 'hold']) await bob.press(key);
  await bob.page.route('**/v1/bookings', (route) => openPanel(bob).then(() => route.continue()), { times: 1 });
  await bob.press('book');
  await seesTicket(bob, 'demo-booked-tablet');
});
