import assert from 'node:assert/strict';
import test from 'node:test';
import { forgetOtherBuyer } from '../static/elements/buyer.js';
import { hintKey } from '../static/event/mine.js';
import { addressIn, addressProblem, codeIn } from '../static/guests/address.js';
import { Guest } from '../static/guests/guest.js';
import { mailAt } from '../static/guests/mail.js';
import { Usher, UsherError } from '../static/usher.js';
import { Store } from './purchase.mjs';

const EVENT = { event_id: 'v:1', venue_id: 'v', guest_checkout: true };
const STRICT = { event_id: 'v:2', confirm_email: true };
const PROOF = { email: 'ada@example.org', challenge: 'c', code: '123456' };

/** Returns a browser, and a server that accepts the refresh tokens of its `secrets` and signs with the last. */
function browser(store = new Store()) {
  let made = 0;
  const server = { secrets: ['one'], down: false };
  const guest = async ({ refresh_token, email }) => {
    if (server.down) throw new UsherError({ code: 'network', retryable: true });
    const [holder_id, secret] = refresh_token?.split(' ') ?? [email ?? `guest-${++made}`];
    if (secret && !server.secrets.includes(secret)) throw new UsherError({ code: 'unauthenticated' });
    return { holder_id, token: `for ${holder_id}`, refresh_token: `${holder_id} ${server.secrets.at(-1)}` };
  };
  const open = async (settings, base = '') => {
    const event = { ...EVENT, ...settings };
    const opened = new Guest({ usher: { base, guest }, event, store });
    await opened.start();
    if (opened.holderId) forgetOtherBuyer(opened.store, event, opened.holderId);
    return opened;
  };
  return { server, store, open, holderAt: async (...where) => (await open(...where)).holderId };
}

test('elements that race are one guest, for each server and venue', async () => {
  const { holderAt } = browser();
  assert.deepEqual(await Promise.all([holderAt(), holderAt(), holderAt({ event_id: 'v:2' })]), ['guest-1', 'guest-1', 'guest-1']);
  assert.equal(new Set([await holderAt(), await holderAt({ venue_id: 'v2' }), await holderAt({}, '/other')]).size, 3);
});

test('a guest outlasts an outage and a rotation with overlap, and is replaced after one without', async (t) => {
  const { server, open, holderAt } = browser();
  const [guest, onOther, ending] = [await open(), t.mock.fn(), new AbortController()];
  t.after(() => ending.abort());
  guest.watch(onOther, ending.signal);
  await guest.token();
  server.down = true;
  await assert.rejects(guest.token(), { code: 'network' });
  server.down = false;
  for (server.secrets of [['one', 'two'], ['two']]) assert.equal(await guest.token(), 'for guest-1');
  assert.equal(onOther.mock.callCount(), 0);
  server.secrets = ['three'];
  await assert.rejects(guest.token());
  assert.equal(onOther.mock.callCount(), 1);
  assert.equal(await holderAt(), 'guest-2');
});

test('a confirmation counts at new events, and leaves the others to the anonymous guest', async () => {
  const { open, holderAt } = browser();
  await open();
  const visitor = await open(STRICT);
  assert.deepEqual([visitor.holderId, visitor.mustConfirm], ['', true]);
  await visitor.confirm(PROOF);
  assert.deepEqual([await holderAt(), await holderAt(STRICT), await holderAt({ event_id: 'v:3' })], ['guest-1', PROOF.email, PROOF.email]);
});

test('a guest who has nothing can hand an event over to the confirmed one, in all tabs', async (t) => {
  const { open, holderAt } = browser();
  const [guest, otherTab, elsewhere] = [await open(), await open(), await open({ event_id: 'v:3' })];
  elsewhere.store.setItem(hintKey(elsewhere.event), '1');
  assert.deepEqual([guest.isReplaceable, elsewhere.isReplaceable], [true, false]);
  await guest.confirm(PROOF);
  guest.useConfirmed();
  const onOther = t.mock.fn();
  otherTab.watch(onOther, AbortSignal.abort());
  assert.equal(onOther.mock.callCount(), 1);
  assert.deepEqual([await holderAt(), await holderAt({ event_id: 'v:3' }), (await open()).isReplaceable], [PROOF.email, 'guest-1', false]);
});

test('a guest and a shop’s buyer neither see nor delete what the other has stored', async () => {
  const { store, open } = browser();
  const key = 'usher.queue.event/v:1';
  forgetOtherBuyer(store, EVENT, 'eva');
  store.setItem(key, 'of eva');
  const guest = await open();
  assert.deepEqual([store.getItem(key), guest.store.getItem(key)], ['of eva', null]);
  guest.store.setItem(key, 'of the guest');
  forgetOtherBuyer(store, EVENT, 'bob');
  assert.equal(guest.store.getItem(key), 'of the guest');
  forgetOtherBuyer(guest.store, EVENT, '');
  assert.equal(guest.store.getItem(key), null);
});

test('the guest in a series’ waiting room takes over the nights at which the anonymous one has nothing', async (t) => {
  const { open, holderAt } = browser();
  const seen = { series: 'tour', waiting_room: { scope: 'series' } };
  const [strict, bought] = [{ ...seen, ...STRICT }, { ...seen, event_id: 'v:3' }];
  const otherTab = await open(seen);
  (await open(bought)).store.setItem(hintKey(bought), '1');
  await (await open(strict)).confirm(PROOF);
  const { store } = await open(strict);
  store.setItem('usher.queue.series/tour', 'place');
  assert.deepEqual([await holderAt(seen), store.getItem('usher.queue.series/tour')], [PROOF.email, 'place']);
  const onOther = t.mock.fn();
  otherTab.watch(onOther, AbortSignal.abort());
  assert.equal(onOther.mock.callCount(), 1);
  store.setItem(hintKey(EVENT), '1');
  assert.deepEqual([await holderAt(bought), await holderAt(seen)], ['guest-1', PROOF.email]);
});

test('only a guest who has something stays one when the settings change', async () => {
  const { open, holderAt } = browser();
  const { store } = await open();
  const afterChanges = async () => [await holderAt({ guest_checkout: false }), await holderAt({ confirm_email: true })];
  assert.deepEqual(await afterChanges(), ['', '']);
  store.setItem(hintKey(EVENT), '1');
  assert.deepEqual(await afterChanges(), ['guest-1', 'guest-1']);
});

test('a renewal in flight does not undo a sign-out', async () => {
  const { open, holderAt } = browser();
  const guest = await open();
  await guest.token();
  const renewal = guest.token();
  guest.kept.forget();
  await renewal;
  assert.equal(await holderAt(), 'guest-2');
});

test('with full storage, a confirmation lasts as long as the page', async () => {
  const { open, holderAt } = browser(Object.assign(new Store(), { setItem: () => assert.fail('full') }));
  const visitor = await open(STRICT);
  await visitor.confirm(PROOF);
  assert.equal(await holderAt(STRICT), PROOF.email);
  visitor.kept.forget();
  assert.equal(await holderAt(STRICT), '');
});

test('a token function can get its token from its own client', async () => {
  const sent = [];
  const fetch = async (url, { headers }) => (sent.push([url, headers.Authorization]), Response.json({ token: 'abc', holder_id: 'guest' }));
  const usher = new Usher({ fetch, token: async () => (await usher.guest({ event_id: 'v:1' })).token });
  await usher.caller();
  assert.deepEqual(sent, [['/v1/guests', undefined], ['/v1/caller', 'Bearer abc']]);
});

test('mail applies only where the event has opted in, and the server sends it', async () => {
  const on = { mailStatus: async () => ({ enabled: true }) };
  const failing = { mailStatus: () => Promise.reject(new UsherError({ code: 'not_found' })) };
  for (const [usher, event, isGuest, enabled, toBuyer] of [
    [null, {}, false, false, false], [null, { ...EVENT, mail_to: 'nobody' }, true, false, false], [failing, EVENT, true, false, false],
    [on, EVENT, true, true, true], [on, EVENT, false, true, false], [on, { mail_to: 'everyone' }, false, true, true],
  ]) assert.deepEqual(await mailAt(usher, event, isGuest), { enabled, toBuyer });
});

test('codes and addresses are read as people paste them', () => {
  for (const text of ['012345', ' 012 345 ', '012-345', '０１２３４５', '٠١٢٣٤٥', '۰۱۲۳۴۵', 'Studio 54: 012345 is valid for 10 minutes']) assert.equal(codeIn(text), '012345', text);
  for (const text of ['', '12345', '1234567']) assert.equal(codeIn(text), '');
  for (const text of [' a@b.org\n', 'Ann <a@b.org>', 'mailto:a@b.org', 'a＠b.org', '\u200ea@b.org']) assert.equal(addressIn(text), 'a@b.org');
  assert.deepEqual(['a@b.org', '', 'a@b', 'a@b.org, c@d.org'].map(addressProblem), ['', 'order.email_missing', 'order.email_wrong', 'order.email_wrong']);
});
