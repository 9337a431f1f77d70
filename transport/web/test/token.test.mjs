import assert from 'node:assert/strict';
import test from 'node:test';
import { Usher } from '../static/usher.js';
import { Socket, until } from './encode.mjs';

const json = (status, body) => new Response(JSON.stringify(body), { status, headers: { 'Usher-Cluster': 'unnamed' } });
const refused = (detail = 'its time was up') => json(401, { code: 'unauthenticated', status: 401, outcome: 'not_applied', retryable: false, detail });

/** Returns a token that lasts this many milliseconds. The client reads only its end. @param {string} name @param {number} ms */
const jwt = (name, ms) => ['{}', JSON.stringify({ sub: name, exp: (Date.now() + ms) / 1000 }), name].map((part) => Buffer.from(part).toString('base64url')).join('.');

/** Returns a client whose server accepts the tokens in `good`. */
function client(token, good) {
  const sent = [];
  const ended = [];
  const fetch = async (url, { headers }) => {
    const proof = headers.Authorization?.replace('Bearer ', '');
    sent.push(proof);
    return good.includes(proof) ? json(201, { hold_id: 'hold_1' }) : refused();
  };
  const usher = new Usher({ base: 'http://x', fetch, token, onTokenEnd: (e) => ended.push(e), backoff: { base: 1, cap: 2 }, WebSocket: Socket });
  return { usher, sent, ended, hold: () => usher.reserve({ event_id: 'e', seat_ids: ['a'] }).catch((e) => e) };
}

test('calls send the token, and public reads do not', async () => {
  const { usher, sent, hold } = client(' Bearer one ', ['one']);
  assert.equal((await hold()).hold_id, 'hold_1');
  await usher.event('e').catch(() => {});
  assert.deepEqual(sent, ['one', undefined]);
});

test('a refused token is renewed once, for all calls together', async () => {
  let asked = 0;
  const { sent, hold, ended } = client(async () => `token-${++asked}`, ['token-2']);
  const holds = await Promise.all([hold(), hold(), hold()]);
  assert.deepEqual(holds.map((h) => h.hold_id), ['hold_1', 'hold_1', 'hold_1']);
  assert.deepEqual([asked, sent.length, ended.length], [2, 6, 0]);
});

test('the page is told when there is no fresh token', async () => {
  for (const token of ['old', () => 'old', () => Promise.reject(new Error('the shop is away'))]) {
    const { hold, ended } = client(token, []);
    const error = await hold();
    assert.equal(error.code, 'unauthenticated');
    assert.deepEqual(ended.map((e) => [e.code, e.detail]), [['unauthenticated', 'its time was up']]);
  }
});

test('a token is renewed before it ends', async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.parse('2030-05-01T12:00:00Z') });
  const tokens = [];
  const source = () => tokens[tokens.push(jwt(`t${tokens.length}`, 100_000)) - 1];
  const { hold, sent } = client(source, { includes: () => true });
  await hold();
  t.mock.timers.tick(70_000);
  await hold();
  t.mock.timers.tick(15_000);
  await hold();
  assert.deepEqual(sent, [tokens[0], tokens[0], tokens[1]]);
});

test('the websocket sends the token first, and again when the server asks', async () => {
  Socket.all = [];
  let asked = 0;
  const { usher, ended } = client(() => (asked < 2 ? `token-${++asked}` : 'token-2'), []);
  const heard = [];
  usher.live().watchHold('hold_1', (h) => heard.push(h.status), (e) => heard.push(e.code));
  usher.live().watchEvent('e', {});
  const s = Socket.all[0];
  s.open();
  assert.deepEqual(s.sent.map((f) => Object.keys(f)[1]), ['subscribe']); // the event needs no token
  await until(() => s.sent.length === 3);
  assert.deepEqual(s.sent.slice(1).map((f) => f.auth?.token ?? f.subscribe), ['token-1', { hold_id: 'hold_1' }]);
  const hold = s.sent[2].id;
  s.say({ id: s.sent[1].id, ok: true, caller: { trusted: false } });
  s.say({ id: hold, hold: { hold_id: 'hold_1', status: 'held' } });
  s.say({ auth: { status: 'ended', reason: 'its time was up' } });
  s.say({ id: hold, error: { code: 'unauthenticated', message: 'its time was up' } });
  await until(() => s.sent.length === 5);
  assert.deepEqual(s.sent.slice(3).map((f) => f.auth?.token ?? f.subscribe), ['token-2', { hold_id: 'hold_1' }]);
  assert.deepEqual([heard, ended.length], [['held'], 0]);

  // There is no third token.
  s.say({ auth: { status: 'ended', reason: 'the key is revoked' } });
  s.say({ id: hold, error: { code: 'unauthenticated', message: 'the key is revoked' } });
  await until(() => heard.length === 2);
  assert.deepEqual([heard, ended.map((e) => e.detail)], [['held', 'unauthenticated'], ['the key is revoked']]);
  usher.live().close();
});

/** Opens a websocket that follows a hold and an event, with a token at hand. */
async function openWithToken(t) {
  Socket.all = [];
  const { usher, hold } = client('token', ['token']);
  await hold();
  const live = usher.live();
  t.after(() => live.close());
  live.watchEvent('e', {});
  live.watchHold('hold_1', () => {});
  Socket.all[0].open();
  return { live, s: Socket.all[0] };
}
const subjects = (frames) => frames.map((f) => f.auth?.token ?? f.subscribe);
const EVERYTHING = ['token', { hold_id: 'hold_1' }, { event_id: 'e' }];

test('each connection opens with one frame', async (t) => {
  const { live, s } = await openWithToken(t);
  assert.deepEqual(s.sent.map((f) => subjects(f.batch)), [EVERYTHING]);
  assert.equal(live.calls.open, false);
  s.say({ id: s.sent[0].batch[0].id, ok: true, caller: {} });
  assert.equal(live.calls.open, true);
  s.fail();
  await until(() => Socket.all.length === 2);
  Socket.all[1].open();
  assert.deepEqual(Socket.all[1].sent.map((f) => subjects(f.batch)), [EVERYTHING]);
});

test('a token that a busy gateway could not check is sent again', async (t) => {
  const { live, s } = await openWithToken(t);
  const [auth, hold] = s.sent[0].batch;
  s.say({ id: auth.id, error: { code: 'overloaded', message: '' } });
  s.say({ id: hold.id, error: { code: 'unauthenticated', message: '' } });
  assert.equal(live.calls.open, false);
  await until(() => s.sent.length === 3);
  assert.deepEqual(subjects(s.sent.slice(1)), EVERYTHING.slice(0, 2));
  assert.equal(live.calls.open, false); // a claim would be made as a visitor
  s.say({ id: s.sent[1].id, ok: true });
  assert.equal(live.calls.open, true);
});
