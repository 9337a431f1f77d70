// A buyer who becomes another holder keeps their turn or position, and is told a wait only once it is measured.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { buyerToken } from '../../../transport/web/backend/token.js';
import { until } from '../harness/index.js';
import { phone, ProbingBuyer, visit, visitShop } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { eur, OPEN_ROOM, upTo, Venue } from './support/venue.js';

/** @typedef {import('./support/venue.js').Night} Night */

const PHONE = phone(390, 720);
const HOUSE = { chart: ['seat_id,section,row,number,category', ...upTo(20).map((n) => `A-${n},Stalls,A,${n},Stalls`)].join('\n'), prices: { Stalls: eur(40) } };
const ONE_AT_A_TIME = { name: 'Hamlet', guest_checkout: true, waiting_room: { ...OPEN_ROOM, max_active: 1 } };
const POSITION = '.position strong';

const mail = new Mailbox();
const venue = await Venue.start({ after }, { keys: true, flags: [...mail.flags, '--payments', 'sandbox'] });

/** Returns an anonymous guest who has joined. @param {import('../harness/index.js').Scope} t @param {Night} night @param {string} state */
async function guestIn(t, night, state) {
  const guest = await visit(t, night, PHONE);
  await guest.press('join');
  await guest.queueIs(state);
  return guest;
}

/** Returns a guest in a second tab of the same browser. @param {ProbingBuyer} guest @param {Night} night */
async function secondTab(guest, night) {
  const tab = new ProbingBuyer(await guest.page.context().newPage());
  await tab.prepare();
  await tab.open(night);
  return tab;
}

/** @param {ProbingBuyer} guest @param {string} email @param {() => Promise<unknown>} [whileReading]  the mail */
async function confirm(guest, email, whileReading) {
  await guest.page.fill('[data-key=confirm-email]', email);
  await guest.press('send-code');
  await guest.finds('[data-key=confirm-code]');
  await whileReading?.();
  await guest.page.fill('[data-key=confirm-code]', await mail.code(email));
}

/** Waits for the numbers of a room. @param {Night} night @param {number} inside @param {number} waiting */
function roomHas(night, inside, waiting) {
  return until(`${inside} inside and ${waiting} waiting`, async () => {
    const room = await night.call('GET', '/room');
    return room.admitted + room.in_shop === inside && room.waiting === waiting;
  });
}

test('guests who must confirm an address in mid-sale keep their turn and their position, despite a reload', async (t) => {
  const night = await venue.night(HOUSE, ONE_AT_A_TIME);
  const [ada, bob] = [await guestIn(t, night, 'admitted'), await guestIn(t, night, 'waiting')];
  await night.call('POST', '/queue', { holder_id: 'cem' });
  await night.change({ confirm_email: true });

  await bob.press('confirm-open');
  await confirm(bob, 'bob@example.org', () => bob.page.reload());
  await bob.finds('#queue .account');
  await bob.reads(POSITION, '1');
  await bob.inspect('turns-position-kept');

  await ada.page.reload();
  await ada.mapIsReady();
  await ada.queueIs('admitted');
  await ada.map.choose('A-1');
  await ada.press('hold');
  await confirm(ada, 'ada@example.org');
  await ada.reaches('held');
  await ada.inspect('turns-turn-kept');
  await roomHas(night, 1, 2);
  await ada.reveal('book');
  assert.equal((await ada.book()).email, 'ada@example.org');
  await bob.queueIs('admitted');
});

test('a confirmation in another tab moves a turn, but not while that has a hold', async (t) => {
  const [night, other] = [await venue.night(HOUSE, ONE_AT_A_TIME), await venue.night(HOUSE, { guest_checkout: true, confirm_email: true })];
  const dan = await guestIn(t, night, 'admitted');
  await dan.hold('A-1');
  await night.change({ confirm_email: true });
  const tab = await secondTab(dan, other);
  await tab.map.choose('A-2');
  await tab.press('hold');
  await confirm(tab, 'dan@example.org');
  await tab.reaches('held');

  await dan.page.bringToFront();
  await dan.page.reload();
  await dan.reaches('held');
  await dan.inspect('turns-hold-kept');
  await dan.reveal('release');
  await dan.press('release');
  await dan.reaches('choosing');
  await dan.closeSheet();
  await dan.hold('A-3'); // needs no code
  await dan.reveal('book');
  assert.equal((await dan.book()).email, 'dan@example.org');
  await roomHas(night, 0, 0);
});

test('a guest who signs in at the shop keeps their position', async (t) => {
  const night = await venue.night(HOUSE, ONE_AT_A_TIME);
  const key = await venue.server.createKey('shop', { venues: ['venue'] });
  const first = await night.call('POST', '/queue', { holder_id: 'first' });
  const eva = await visitShop(t, night, ['seat-map', 'queue', 'checkout'], PHONE);
  await eva.press('join');
  await eva.reads(POSITION, '1');
  await night.call('POST', '/queue', { holder_id: 'third' });
  await eva.run(({ $ }, token) => $('usher-seat-map').setAttribute('token', token), buyerToken(key, { holder_id: 'eva', seconds: 3600, venues: ['venue'] }));
  await eva.until((_, id) => localStorage[`usher.queue.event/${id}`], night.id);
  assert.equal((await night.call('POST', '/queue', { holder_id: 'eva' })).position, 1);
  await venue.call('DELETE', `/v1/queue/${first.ticket}`);
  await eva.queueIs('admitted');
  await roomHas(night, 1, 1);
});

test('the turn of a guest whom the browser forgets goes to the next', async (t) => {
  const night = await venue.night(HOUSE, ONE_AT_A_TIME);
  const fay = await guestIn(t, night, 'admitted');
  await fay.hold('A-1');
  await fay.page.fill('[data-key=order-email]', 'fay@example.org');
  await fay.reveal('book');
  await fay.book();
  await fay.page.reload();
  await fay.press('join');
  await fay.queueIs('admitted');
  const next = await night.call('POST', '/queue', { holder_id: 'next' });
  await fay.reveal('sign-out');
  await fay.press('sign-out');
  await fay.press('confirm');
  await until('the next turn', async () => (await venue.call('GET', `/v1/queue/${next.ticket}`)).state === 'admitted');
});

test('the page says that the wait is unknown until buyers have come and gone', async (t) => {
  const night = await venue.night(HOUSE, { ...ONE_AT_A_TIME, waiting_room: { ...OPEN_ROOM, max_active: 2 } });
  const ahead = [];
  for (const n of upTo(60)) ahead.push(await night.call('POST', '/queue', { holder_id: `buyer-${n}` }));
  const gus = await guestIn(t, night, 'waiting');
  await gus.reads('.outlook', /Your wait: not known yet\./);
  await gus.inspect('turns-wait-unknown');
  assert.doesNotMatch(await gus.page.locator('#queue').textContent(), /a minute/);

  for (const { ticket } of ahead.slice(0, 20)) await venue.call('DELETE', `/v1/queue/${ticket}`);
  await until('a measured wait', async () => (await night.call('GET', '/room/progress')).pace.per_second > 0);
  await venue.call('DELETE', `/v1/queue/${ahead[20].ticket}`);
  await gus.reads('.outlook', /Your wait: (less than a minute|about)/);
  await gus.inspect('turns-wait-measured');
});
