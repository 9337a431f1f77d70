// A waiting room that is added while buyers have the page open.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { until } from '../harness/index.js';
import { phone, ProbingBuyer, visit, visitShop } from './support/buyer.js';
import { startGateway } from './support/gateway.js';
import { eur, HALL, OPEN_ROOM, Venue } from './support/venue.js';

const venue = await Venue.start({ after }, { keys: true });
const gateway = `http://${(await startGateway({ after }, venue.server, 'gateway')).address}`;
const sale = (settings) => venue.night(HALL, { guest_checkout: true, ...settings });

for (const [way, base] of Object.entries({ 'at a node': venue.server.base, 'through a gateway': gateway })) {
  test(`${way}, a new buyer queues, and one with a hold pays without a turn`, async (t) => {
    const night = await sale();
    const ada = await ProbingBuyer.start(t);
    const bob = await ProbingBuyer.start(t, phone(390, 780));
    for (const buyer of [ada, bob]) {
      await buyer.page.goto(`${base}/?event=${night.id}`);
      await buyer.mapIsReady();
    }
    await ada.hold('A-1');
    await bob.map.choose('A-8');
    const form = await ada.page.locator('.payment').elementHandle();
    await night.change({ waiting_room: OPEN_ROOM });

    await bob.passQueue();
    await bob.hold(); // the selection has outlasted the queue
    await night.has('held', 'A-8');

    await ada.finds('usher-queue[data-aside]');
    assert.ok(await form.evaluate((element) => element.isConnected), 'the payment form was replaced');
    await ada.page.reload();
    await ada.reaches('held');
    assert.equal(await ada.page.isVisible('[data-key=join]'), false);
    await ada.press('extend');
    await until('the extension', async () => (await ada.heard('hold')).length > 1);
    await ada.book();
    await ada.press('more');
    await ada.seesWithoutScrolling('join');
  });

  test(`${way}, the client hears of the room, and new return URLs apply`, async (t) => {
    const night = await sale();
    const ada = await ProbingBuyer.start(t);
    ada.expected.push(/status of 40[034]/);
    await ada.page.goto(`${base}/?venue=venue`);
    await ada.page.exposeFunction('setRoom', (waiting_room) => night.change({ waiting_room }));
    const seen = await ada.page.evaluate(async ({ event_id, room, back, script }) => {
      const { Queue, Usher } = await import(script);
      const usher = new Usher({ token: (await new Usher().guest({ event_id })).token });
      const codeOf = (call) => call.then(() => 'ok', (error) => error.code);
      const claim = (admissionToken) => codeOf(usher.reserve({ event_id, seat_ids: ['A-1'] }, { admissionToken }));
      const codes = [await codeOf(usher.joinQueue(event_id, {}))];
      await new Promise((resolve) => usher.live().watchSettings(event_id, ({ event }) => (event?.waiting_room ? resolve(event) : window['setRoom'](room))));
      codes.push(await claim(), await codeOf(usher.joinQueue(event_id, { return_url: back })));
      await window['setRoom']({ return_urls: [back] });
      const token = await new Promise((resolve, reject) => {
        const queue = new Queue({ usher, eventId: event_id, returnUrl: back, onChange: () => (queue.error ? reject(queue.error) : queue.token && resolve(queue.token)) });
        queue.join();
      });
      return [...codes, await claim(token)];
    }, { event_id: night.id, room: OPEN_ROOM, back: venue.shop, script: '/usher.js' });
    assert.deepEqual(seen, ['no_waiting_room', 'admission_required', 'bad_request', 'ok']);
  });
}

test('without a websocket, a rejected claim leads into the queue, even if a cache has the old event', async (t) => {
  const night = await sale();
  const ada = await ProbingBuyer.start(t);
  ada.expected.push(/status of (403|426)/);
  await ada.page.routeWebSocket(/./, (socket) => socket.close());
  await ada.page.goto(`${gateway}/?event=${night.id}`);
  await ada.finds('usher-seat-map[data-state=ready]');
  await ada.map.choose('A-1');
  const json = await night.call('GET', '');
  await ada.page.route(/\/v1\/events\/[^/]+$/, (route) => route.fulfill({ json }), { times: 1 });
  await night.change({ waiting_room: OPEN_ROOM });
  await ada.press('hold');
  await ada.passQueue();
  await ada.counts('#basket .notice.warn', 0);
  await ada.hold();
});

test('a shop’s page shows the queue, whether it has only <usher-queue> or lacks it', async (t) => {
  const night = await sale();
  const ada = await visitShop(t, night, ['queue']);
  const bob = await visitShop(t, night, ['seat-map', 'checkout']);
  await until('the lone queue to connect', () => ada.sockets.length > 0);
  await night.change({ waiting_room: OPEN_ROOM });
  for (const buyer of [ada, bob]) await buyer.passQueue();
  await bob.hold('A-1');
  await bob.put(night, 'queue');
  await bob.counts('usher-queue', 1);
});

test('the pages of a run’s other night and of its package follow', async (t) => {
  const nights = [await sale({ series: 'run' }), await sale({ series: 'run' })];
  await nights[0].call('PUT', '/packages/both', { event_ids: nights.map(({ id }) => id), prices: { Stalls: eur(60) } });
  const ada = await visit(t, nights[1]);
  const bob = await ProbingBuyer.start(t);
  const cat = await ProbingBuyer.start(t);
  for (const buyer of [bob, cat]) {
    await buyer.page.goto(`${venue.server.base}/?event=${nights[0].id}&package=both`);
    await buyer.finds('usher-seat-map[data-state=ready]');
  }
  await cat.hold('A-8');
  await nights[0].change({ waiting_room: { ...OPEN_ROOM, per_holder: 5 } });

  await ada.counts('.nights input', 2);
  await ada.passQueue();
  await bob.passQueue();
  await bob.reads('#basket', /up to 2 seats/); // each counts twice
  await bob.hold('A-1');
  await cat.page.reload();
  await cat.book();
  await nights[1].has('booked', 'A-8');
});
