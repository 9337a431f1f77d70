// Guests whose network has used its share: they are told why, and buy after waiting, or after confirming an address.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { phone, ProbingBuyer } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { eur, OPEN_ROOM, upTo, Venue } from './support/venue.js';

/** @typedef {import('./support/venue.js').Night} Night */

/** What a trusted proxy would add. The address is reserved for documentation. */
const CAMPUS = { 'X-Forwarded-For': '203.0.113.7' };
const HOUSE = { chart: ['seat_id,section,row,number,category', ...upTo(20).map((n) => `A-${n},Stalls,A,${n},Stalls`)].join('\n'), prices: { Stalls: eur(40) } };
const GUESTS = { name: 'Hamlet', guest_checkout: true };
/** What the anonymous guests of a network may have at a small event. */
const SHARE = { seats: 15, entries: 7 };

const mail = new Mailbox();
const venue = await Venue.start({ after }, { keys: true, flags: [...mail.flags, '--trusted-proxy', '127.0.0.1/32', '--payments', 'sandbox'] });

/** Makes a request as a new anonymous guest of the campus. @param {Night} night @param {string} path @param {object} [body] */
async function asNeighbour(night, path, body = {}) {
  const { token } = await venue.call('POST', '/v1/guests', { event_id: night.id }, CAMPUS);
  return venue.call('POST', path, body, { ...CAMPUS, Authorization: `Bearer ${token}` });
}

/** @param {Night} night @param {number} seats  from A-1 on */
const neighbourHolds = (night, seats) => asNeighbour(night, '/v1/reservations', { event_id: night.id, seat_ids: upTo(seats).map((n) => `A-${n}`) });

/** Returns an event with a paused queue, in which the campus has its share. @param {object} [settings] */
async function crowdedQueue(settings) {
  const night = await venue.night(HOUSE, { ...GUESTS, waiting_room: { ...OPEN_ROOM, max_active: 20 }, ...settings });
  await night.call('PATCH', '/room', { state: 'paused' });
  const places = await Promise.all(upTo(SHARE.entries).map(() => asNeighbour(night, `${night.path}/queue`)));
  return { night, oneLeaves: () => venue.call('DELETE', `/v1/queue/${places.pop().ticket}`) };
}

/** Returns a guest on a phone at the campus. @param {import('../harness/index.js').Scope} t @param {Night} night @param {{locale?: string, websocket?: boolean, rest?: string}} [options] */
async function student(t, night, { locale = 'en-GB', websocket = true, rest = '' } = {}) {
  const buyer = await ProbingBuyer.start(t, { ...phone(390, 844), locale, extraHTTPHeaders: CAMPUS });
  buyer.expected.push(/status of 42[69]/);
  if (!websocket) await buyer.page.routeWebSocket(/live/, (socket) => socket.close());
  await buyer.page.goto(`${venue.server.base}/?event=${night.id}${rest}`);
  await (websocket ? buyer.mapIsReady() : buyer.queueIs('none'));
  return buyer;
}

/** @param {ProbingBuyer} buyer @param {string} email */
async function askForCode(buyer, email) {
  await buyer.page.fill('[data-key=confirm-email]', email);
  await buyer.press('send-code');
  await buyer.finds('[data-key=confirm-code]');
  return mail.code(email);
}

/** @param {ProbingBuyer} buyer @param {string} email */
const confirm = async (buyer, email) => buyer.page.fill('[data-key=confirm-code]', await askForCode(buyer, email));

/** @param {ProbingBuyer} buyer */
const ticketOf = (buyer) => buyer.run(() => JSON.parse(localStorage[Object.keys(localStorage).find((key) => key.includes('usher.queue.'))]).ticket);

/** @param {string} ticket */
const placeOf = (ticket) => venue.call('GET', `/v1/queue/${ticket}`);

for (const locale of ['en-GB', 'ar']) {
  test(`past the share, a guest confirms an address despite a reload, and buys the chosen seats (${locale})`, async (t) => {
    const night = await venue.night(HOUSE, GUESTS);
    await neighbourHolds(night, SHARE.seats);
    const [ada, email] = [await student(t, night, { locale }), `ada-${locale.toLowerCase()}@example.org`];
    await ada.map.choose('A-19', 'A-20');
    await ada.press('hold');
    await ada.sees(ada.page.locator('#basket .problem'), /your network|شبكتك/);
    await ada.inspect(`network-claim-${locale}`);
    await ada.press('confirm-open');
    const code = await askForCode(ada, email);
    await ada.page.reload();
    await ada.page.fill('[data-key=confirm-code]', code);
    await ada.reaches('held');
    await ada.page.reload();
    await ada.reaches('held');
    await ada.reveal('book');
    const booking = await ada.book();
    assert.deepEqual([booking.seat_ids, booking.email], [['A-19', 'A-20'], email]);
  });

  test(`a deferred guest is told why, and enters the lobby with their request after confirming (${locale})`, async (t) => {
    const { night } = await crowdedQueue({ onsale_at: new Date(Date.now() + 3_600_000).toISOString(), waiting_room: { ...OPEN_ROOM, lobby: true } });
    await night.call('PATCH', '/room', { state: 'open' });
    const bea = await student(t, night, { locale });
    await bea.press('join');
    await bea.sees(bea.page.locator('.deferred'), /your network|شبكتك/);
    await bea.hasTitle(/waiting for a place|بانتظار مكان/);
    await bea.counts('.position, .queue-bar', 0);
    await bea.inspect(`network-deferred-${locale}`);
    await bea.reveal('request-open');
    await bea.fits(`network-deferred-open-${locale}`);
    await bea.press('request-open');
    await bea.press('request-save');
    await bea.finds('.card.request');
    const anonymous = await ticketOf(bea);
    await bea.press('confirm-open');
    await confirm(bea, `bea-${locale.toLowerCase()}@example.org`);
    await bea.queueIs('lobby');
    const [before, now] = [await placeOf(anonymous), await placeOf(await ticketOf(bea))];
    assert.deepEqual([before.state, now.request.quantity], ['left', 2]);
    await bea.page.reload();
    await bea.queueIs('lobby');
  });
}

for (const websocket of [true, false]) {
  test(`a deferred guest gets a position when another leaves, and keeps it instead of confirming (websocket: ${websocket})`, async (t) => {
    const { night, oneLeaves } = await crowdedQueue();
    const cem = await student(t, night, { websocket });
    await cem.press('join');
    await cem.finds('.deferred');
    await cem.fits('network-deferred-paused');
    const ticket = await ticketOf(cem);
    await cem.press('confirm-open');
    await cem.finds('.confirming');
    await oneLeaves();
    await cem.reads('.position strong', String(SHARE.entries));
    await cem.counts('.confirming, .deferred, [data-key=confirm-open]', 0);
    await night.call('PATCH', '/room', { state: 'open' });
    await cem.queueIs('admitted');
    assert.equal(await ticketOf(cem), ticket);
  });
}

test('a deferred guest of a presale keeps its code and its line when they confirm', async (t) => {
  const inDays = (/** @type {number} */ days) => new Date(Date.now() + days * 86_400_000);
  const night = await venue.night(HOUSE, { ...GUESTS, onsale_at: inDays(3), waiting_room: OPEN_ROOM, channels: { fans: { key: 'OpenSesame', presale: { from: inDays(1), all_seats: true } } } });
  await Promise.all(upTo(SHARE.entries).map(() => asNeighbour(night, `${night.path}/queue`, { channel_key: 'OpenSesame' })));
  const fan = await student(t, night, { rest: '#presale=OpenSesame' });
  await fan.press('join');
  await fan.press('confirm-open');
  await confirm(fan, 'fan@example.org');
  await fan.queueIs('lobby');
  assert.equal((await placeOf(await ticketOf(fan))).channel, 'fans');
});

test('past the share, a guest who has tickets is told to try again, and one who has a turn confirms an address and keeps it', async (t) => {
  const [open, queued] = [await venue.night(HOUSE, GUESTS), await venue.night(HOUSE, { ...GUESTS, waiting_room: OPEN_ROOM })];
  const dan = await student(t, open);
  await dan.hold('A-20');
  await dan.page.fill('[data-key=order-email]', 'dan@example.org');
  await dan.book();
  await dan.press('more');
  await neighbourHolds(open, SHARE.seats);
  const isRefused = async (/** @type {RegExp} */ advice) => {
    await dan.closeSheet();
    await dan.map.choose('A-19');
    await dan.press('hold');
    await dan.reads('#basket .notice.warn', advice);
  };
  await isRefused(/your network.*in a moment\.$/);
  await dan.counts('[data-key=confirm-open]', 0);

  await asNeighbour(queued, `${queued.path}/queue`, { request: { quantity: SHARE.seats } });
  await dan.open(queued);
  await dan.passQueue();
  await queued.call('PATCH', '/room', { state: 'paused' }); // so there is no second turn
  await isRefused(/your network/);
  await dan.press('confirm-open');
  await confirm(dan, 'dan@example.com');
  await dan.reaches('held');
});

test('past the share of a waiting list, a guest joins after confirming, and needs no code at the next event', async (t) => {
  const nights = [await venue.night(HOUSE, GUESTS), await venue.night(HOUSE, GUESTS)];
  for (const night of nights) {
    await night.book(await night.hold(upTo(20).map((n) => `A-${n}`)));
    await Promise.all(upTo(SHARE.entries).map((n) => asNeighbour(night, `${night.path}/waitlist`, { quantity: 1, email: `n${n}@example.org` })));
  }
  const eva = await student(t, nights[1]);
  for (const night of nights) {
    await eva.open(night);
    await eva.reveal('wait-join');
    await eva.page.fill('[data-key=wait-email]', 'eva@example.org');
    await eva.press('wait-join');
    await eva.reads('#basket .problem', /your network are on the waiting list/);
    await eva.fits('network-waitlist');
    await eva.press('confirm-open');
    if (night === nights[0]) await confirm(eva, 'eva@example.org');
    await eva.reads('#basket .timer', new RegExp(String(SHARE.entries + 1)));
  }
});

test('when the event begins to ask for an address, those in line confirm before their turn, or after their place has ended', async (t) => {
  const night = await venue.night(HOUSE, { ...GUESTS, waiting_room: OPEN_ROOM });
  await night.call('PATCH', '/room', { state: 'paused' });
  const [fay, gus] = [await student(t, night), await student(t, night, { websocket: false })]; // Gus does not hear of the change
  gus.expected.push(/status of 403|confirmation_required/);
  for (const guest of [fay, gus]) {
    await guest.press('join');
    await guest.queueIs('waiting');
  }
  const anonymous = await ticketOf(fay);
  await night.change({ confirm_email: true });
  await fay.reads('.must-confirm', /now needs a confirmed/);
  await fay.inspect('network-must-confirm');
  await fay.press('confirm-open');
  await confirm(fay, 'fay@example.org');
  await fay.finds('#queue .account');
  await fay.reads('.position strong', '1');
  assert.equal((await placeOf(anonymous)).state, 'left');

  await night.call('PATCH', '/room', { state: 'open' });
  await fay.queueIs('admitted');
  await gus.queueIs('expired');
  await gus.reads('#queue', /not in the queue.*rules of this sale have changed/);
  await gus.fits('network-not-eligible');
  await gus.press('join');
  await confirm(gus, 'gus@example.org');
  await gus.queueIs('admitted');
});
