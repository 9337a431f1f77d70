import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { Spans, Usher } from '../static/usher.js';
import { Socket, deltaFrame, snapshotFrame } from './encode.mjs';

const stay = { event_id: 'a', through: 'c' };

test('a span is read over HTTP', async () => {
  const sent = [];
  const fetch = async (url) => {
    sent.push(url.split('/v1')[1]);
    if (url.includes('availability')) return Response.json({ status: 'on_sale' });
    return new Response(Uint8Array.of(8), { headers: { 'Content-Type': 'application/vnd.usher.seats', 'Usher-Areas': '3,0' } });
  };
  const spans = new Spans(new Usher({ base: 'http://127.0.0.1:1', fetch }));
  assert.equal((await spans.availability(stay)).status, 'on_sale');
  const { packed, areas } = await spans.seats(stay);
  assert.deepEqual([[...packed], areas], [[8], [3, 0]]);
  assert.deepEqual(sent, ['/events/a/series/availability?through=c', '/events/a/seats?through=c&format=packed']);
  await assert.rejects(spans.seats({ event_id: 'a' }), TypeError);
});

test('a span, a package and their first night are watched side by side', (t) => {
  const usher = new Usher({ base: 'http://127.0.0.1:1', WebSocket: Socket });
  t.after(() => usher.live().close());
  const heard = [];
  const handlers = (who) => ({
    onDelta: ({ seats }) => heard.push(`${who} seats ${seats}`),
    onAreas: ({ areas }) => heard.push(`${who} areas ${areas}`),
    onError: ({ code }) => heard.push(`${who} ${code}`),
  });
  const spans = new Spans(usher);
  usher.live().watchEvent('a', handlers('night'));
  spans.watch(stay, handlers('span'));
  const season = spans.watch({ event_id: 'a', package: 'all' }, handlers('package'));
  const socket = Socket.all.at(-1);
  socket.open();
  assert.deepEqual(socket.sent.map((frame) => frame.subscribe), [{ event_id: 'a' }, stay, { event_id: 'a', package: 'all' }]);

  for (const id of [1, 2, 3]) socket.say(snapshotFrame(id, 10, new Array(16).fill(id), [0, 0]));
  socket.say(deltaFrame(2, 10, 12, [[1, 2]]));
  socket.say({ areas: { event_id: 'a/through/c', from: 10, to: 12, areas: [[0, 7]] } });
  socket.say({ delta: { event_id: 'a/packages/all', from: 10, to: 11, seats: [[0, 2]] } });
  socket.say({ id: 2, error: { code: 'not_on_sale', message: '' } });
  assert.deepEqual(heard, ['span seats 1,2', 'span areas 7', 'package seats 0,2', 'span not_on_sale']);
  season.close();
  assert.deepEqual(socket.sent.at(-1), { id: 3, unsubscribe: { event_id: 'a', package: 'all' } });
});

test('the page and the components do not carry the code for spans', () => {
  for (const name of ['app.js', 'elements.js']) assert.ok(!readFileSync(new URL(`../dist/${name}`, import.meta.url), 'utf8').includes('/through/'), name);
});
