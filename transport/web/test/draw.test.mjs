import assert from 'node:assert/strict';
import test from 'node:test';
import { Socket } from './encode.mjs';
import { OnSale, json, overloaded } from './onsale.mjs';

const bytes = (body, type = 'application/octet-stream') => new Response(body, { headers: { 'Content-Type': type } });

/** A sale that opens in 100 s, and publishes its draw after `drawSeconds`. */
class Drawn extends OnSale {
  ticket = 'tick_0zzzzzr0k2b7zzzzzzzzzzzzzzzzy'; // number 9,999,999, with all bits around it set
  drawSeconds = 0;

  constructor(t) {
    super(t);
    this.opensAt = this.now + 100_000;
    this.routes.chunk = () => {
      const chunk = new DataView(new ArrayBuffer(4096));
      chunk.setUint32(4 * 638, this.drawn);
      return bytes(chunk);
    };
  }

  document() {
    const doc = super.document();
    if (doc.phase === 'before') return doc;
    return this.now < this.opensAt + 1000 * this.drawSeconds ? { ...doc, phase: 'drawing' } : { draw_id: 'd', ...doc };
  }

  place() {
    const place = super.place();
    return place.state === 'lobby' ? { ...place, epoch: 'a' } : place;
  }

  crowd() {
    return Promise.all(Array.from({ length: 30 }, () => this.join({ token: 'secret', holderId: 'me' })));
  }
}

for (const drawSeconds of [0, 25]) {
  test(`after a draw of ${drawSeconds} s, a lobby finds its places in anonymous chunks`, async (t) => {
    const sale = Object.assign(new Drawn(t), { drawSeconds });
    const queues = await sale.crowd();
    await sale.pass(161);
    for (const { place: { eta_seconds, ...shown } } of queues) assert.deepEqual(shown, { ...sale.place(), server_time: shown.server_time });
    await sale.pass(100);
    assert.deepEqual([sale.sent('chunk').length, sale.sent('place').length, Socket.all.length], [30, 0, 0]);
    const [{ url, headers, credentials }] = sale.sent('chunk');
    assert.deepEqual([url, headers.Authorization, credentials], ['http://127.0.0.1/v1/events/e/room/draw/d/9765', undefined, 'omit']);
  });
}

for (const drawSeconds of [0, 1000]) {
  test(`those admitted during a draw of ${drawSeconds} s have half of their time left`, async (t) => {
    const sale = Object.assign(new Drawn(t), { drawSeconds, front: 60_000, fields: { spread_seconds: 1 } });
    const queues = await sale.crowd();
    await sale.pass(drawSeconds ? 161 : 102);
    assert.ok(queues.every((q) => q.token === 'ua1'));
  });
}

test('a buyer who is drawn near the front connects with the ticket', async (t) => {
  const sale = Object.assign(new Drawn(t), { drawn: 900, fields: { spread_seconds: 1 } });
  const queue = await sale.join();
  queue.pollEvery = 1e6; // it would poll while the websocket opens
  await sale.pass(102);
  assert.deepEqual([queue.place.position, sale.sent('place').length, Socket.all[0].protocols.at(-1)], [900, 0, `usher.ticket.${sale.ticket}`]);
});

const chunks = {
  'is not found': () => json({ code: 'not_found' }, 404),
  'is refused': () => overloaded(600),
  'never ends': () => bytes(new ReadableStream()),
  'is too short': () => bytes(new Uint8Array(8)),
  'lacks the ticket': () => bytes(new Uint8Array(4096)),
  'is a login page': () => bytes('x'.repeat(4096), 'text/html'),
};
for (const [name, respond] of Object.entries(chunks)) {
  test(`the place is read if its chunk ${name}`, async (t) => {
    const sale = new Drawn(t);
    sale.routes.chunk = respond;
    const queue = await sale.join();
    await sale.pass(165);
    assert.deepEqual([queue.place.position, sale.sent('chunk').length, sale.sent('place').length], [50_000, 1, 1]);
  });
}

test('a ticket that was lost in a restore before the first document gets nobody else’s place', async (t) => {
  const sale = Object.assign(new Drawn(t), { fields: { epoch: 'b' } });
  sale.routes.place = () => json({ code: 'unknown_ticket' }, 404);
  const queue = await sale.join();
  await sale.pass(165);
  assert.deepEqual([queue.state, sale.sent('chunk').length], ['none', 0]);
});
