import assert from 'node:assert/strict';
import test from 'node:test';
import { Usher } from '../static/usher.js';
import { Socket } from './encode.mjs';

function watching(t, options = {}) {
  Socket.all = [];
  const usher = new Usher({ base: 'http://x', WebSocket: Socket, ...options });
  const live = usher.live();
  t.after(() => live.close());
  live.watchEvent('e', {});
  const [socket] = Socket.all;
  const frames = () => socket.sent.filter((frame) => frame.priority);
  return { usher, live, socket, levels: () => frames().map((frame) => frame.priority.level) };
}

test('a priority is sent when it changes, and a low one after each subscription', (t) => {
  const { live, socket, levels } = watching(t);
  live.setPriority('e', 'low');
  socket.open();
  live.setPriority('e', 'low');
  live.watchEvent('e', { heat: true, onHeat() {} });
  live.setPriority('e', 'normal');
  assert.deepEqual(levels(), ['low', 'low', 'normal']);
  assert.throws(() => live.setPriority('e', 'high'), TypeError);
});

test('a hidden tab has a low priority', (t) => {
  const document = Object.assign(new EventTarget(), { visibilityState: 'visible' });
  Object.assign(globalThis, { document, window: Object.assign(new EventTarget(), { document }) });
  t.after(() => delete globalThis.document && delete globalThis.window);
  const { socket, levels } = watching(t);
  socket.open();
  for (const state of ['hidden', 'visible']) {
    document.visibilityState = state;
    document.dispatchEvent(new Event('visibilitychange'));
  }
  assert.deepEqual(levels(), ['low', 'normal']);
});

test('a claim that is rejected over HTTP brings the map up to date', async (t) => {
  const fetch = async () => new Response(JSON.stringify({ code: 'seats_unavailable', outcome: 'not_applied' }), { status: 409 });
  const { usher, socket, levels } = watching(t, { fetch, headers: () => ({}) });
  socket.open();
  await assert.rejects(usher.reserve({ event_id: 'e', seat_ids: ['a'], holder_id: 'h' }));
  assert.deepEqual(levels(), ['normal']);
});
