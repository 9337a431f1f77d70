// What the sample shop's backend accepts and refuses. Shops copy it, so its checks must be right.
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { DERBY, startShop } from './support/index.js';

const shop = await startShop();
after(shop.stop);

const ask = (path, headers = {}, form) => fetch(shop.origin + path, { redirect: 'manual', headers, ...(form && { method: 'POST', body: new URLSearchParams(form) }) });

async function logIn(name) {
  return { Cookie: (await ask('/login', {}, { name })).headers.get('Set-Cookie').split(';')[0] };
}

async function holderOf(name) {
  const token = await (await ask('/token', await logIn(name))).text();
  return (await (await fetch(`${shop.server}/v1/caller`, { headers: { Authorization: `Bearer ${token}` } })).json()).holder_id;
}

test('only a buyer who has logged in gets a token, however the name is typed', async () => {
  assert.equal((await ask('/token')).status, 401);
  for (const typed of ['Åsa Öst', ' ÅSA\u00a0 öst ', 'A\u030asa O\u0308st\u200b']) assert.equal(await holderOf(typed), 'åsa öst');
  assert.equal(await holderOf('ليلى + 1; a&b=100%'), 'ليلى + 1; a&b=100%');
  assert.equal((await ask('/login', {}, { name: ' ' })).headers.get('Set-Cookie'), null);
});

test('a name stays text, and a login stays in the shop', async () => {
  assert.match(await (await ask('/', await logIn('<b>Ada'))).text(), /&#60;b&#62;Ada/);
  const location = (await ask('/login', {}, { name: 'Ada', back: '//other.example/' })).headers.get('Location');
  assert.equal(new URL(location).origin, shop.origin);
  assert.equal((await ask('/login', { Origin: 'https://other.example' }, { name: 'Ada' })).status, 403);
});

test('the language is the one that was chosen, or else that of the browser', async () => {
  const language = async (...request) => /<html lang="(\w+)"/.exec(await (await ask(...request)).text())[1];
  assert.equal(await language('/', { 'Accept-Language': 'uk, FR-ca;q=0.8, en;q=0.5' }), 'fr');
  assert.equal(await language('/', { 'Accept-Language': 'fr', Cookie: 'other=1; shop-lang=es' }), 'es');
  assert.equal(await language('/?lang=DE', { Cookie: 'shop-lang=es' }), 'de');
  assert.equal(await language('/?lang=klingon'), 'en');
});

test('what is not there is 404', async () => {
  for (const path of ['/event', '/event?id=metalist:2031-01-01', '/event?id=nonsense', '/event?id=..', '/start.js', '/key.json']) assert.equal((await ask(path)).status, 404, path);
});

test('an invoice books only a hold of the buyer, and books it once', async () => {
  const { hold_id } = await shop.usher.reserve({ event_id: DERBY, best: { quantity: 1 }, holder_id: 'ada' });
  const form = { hold_id, email: 'ada@example.org' };
  assert.equal((await ask('/invoice', {}, form)).status, 401);
  assert.equal((await ask('/invoice', await logIn('Bob'), form)).status, 404);
  assert.equal((await ask('/invoice', await logIn('Ada'), { ...form, hold_id: '.' })).status, 404);
  for (const email of ['ada', `${'ä'.repeat(130)}@example.org`, 'ada\b@example.org']) {
    assert.equal(await (await ask('/invoice', await logIn('Ada'), { ...form, email })).text(), 'Please enter your e-mail address.', email);
  }
  assert.deepEqual(await shop.bookingsOf('ada'), []);
  for (const press of ['first', 'second']) assert.equal((await ask('/invoice', await logIn('Ada'), form)).status, 200, press);
  assert.equal((await shop.bookingsOf('ada')).length, 1);
});

test('a webhook counts only if it is signed, and an older one does not undo a newer one', async () => {
  const secret = Buffer.from(readFileSync(join(shop.data, 'hook.secret'), 'utf8').slice('whsec_'.length), 'base64');
  const post = async (key, id, status) => {
    const body = JSON.stringify({ type: 'booking.changed', data: { booking_id: 'book_test', payment_id: 'pay_test', holder_id: 'eve', seat_ids: [], status } });
    const now = Math.floor(Date.now() / 1000);
    const signature = createHmac('sha256', key).update(`${id}.${now}.${body}`).digest('base64');
    const headers = { 'Webhook-Id': id, 'Webhook-Timestamp': String(now), 'Webhook-Signature': `v1,${signature}` };
    return (await fetch(`${shop.origin}/webhook`, { method: 'POST', headers, body })).status;
  };
  assert.equal(await post(secret, 'msg_2', 'cancelled'), 200);
  assert.equal(await post(secret, 'msg_1', 'booked'), 200);
  assert.equal(await post('another secret', 'msg_3', 'booked'), 401);
  assert.equal(JSON.parse(readFileSync(join(shop.data, 'orders.json'), 'utf8')).book_test.booking.status, 'cancelled');
});
