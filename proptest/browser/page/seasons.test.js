// Runs and seasons on a phone: the calendar, buying a package, its tickets, and renewals.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { buyerToken } from '../../../transport/web/backend/token.js';
import { until } from '../harness/index.js';
import { phone, ProbingBuyer } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { eur, HALL, OPEN_ROOM, Venue } from './support/venue.js';

/** @typedef {import('./support/venue.js').Night} Night */

const PHONE = phone(390, 844);
const RIVALS = ['Dynamo', 'Karpaty', '<Zorya>'];

const mail = new Mailbox();
const venue = await Venue.start({ after }, { keys: true, flags: mail.flags });

/** Puts three matches on sale, with the package "season". A seat costs 100, with 1 + 2 + 3 in fees per ticket and 5 per booking. @param {string} series @param {object} [settings] */
async function season(series, settings, at = venue) {
  const nights = [];
  for (const [k, rival] of RIVALS.entries()) {
    const fees = { service: { per: 'ticket', amount: eur(k + 1) }, order: { per: 'booking', amount: eur(5) } };
    nights.push(await at.night(HALL, { name: `Metalist – ${rival}`, show_time: '19:30', guest_checkout: true, mail_to: 'everyone', series, fees, ...settings }));
  }
  const ticket_types = settings?.['ticket_types'] && { child: { Stalls: eur(50) } };
  await nights[0].call('PUT', '/packages/season', { display_name: 'Season 2040', event_ids: nights.map(({ id }) => id), prices: { Stalls: eur(100), Pit: eur(45) }, ticket_types });
  return nights;
}

/** Sells without a browser. @param {string} name @param {Night} night @param {object} claim */
async function sell(name, { id, venue: { call } }, claim) {
  const { hold_id } = await call('POST', '/v1/reservations', { holder_id: name, event_id: id, ...claim });
  return call('POST', '/v1/bookings', { hold_id, email: `${name}@example.org`, payment: { method: 'sandbox' } });
}

/** Waits for the states of the map's seats: 0 is free, and 2 booked. @param {ProbingBuyer} buyer @param {string} states */
async function mapShows(buyer, states) {
  await buyer.finds('usher-seat-map[data-state=ready][data-live=polling]');
  await buyer.gets(({ map }) => map.seats.state.join(''), states);
}

/** @param {ProbingBuyer} buyer @param {string[]} states */
const nightsAre = (buyer, ...states) => buyer.gets(({ $$ }) => $$('[data-night]').map((row) => row.dataset.status), states);

/** @param {ProbingBuyer} buyer @param {string} key */
async function pressInSheet(buyer, key) {
  await buyer.reveal(key);
  await buyer.press(key);
}

test('a buyer picks a date from the calendar of a run', async (t) => {
  const ada = await ProbingBuyer.start(t, PHONE);
  const nights = [];
  for (const [event_date, show_time] of [['2041-03-28', '19:30'], ['2041-03-29', '19:30'], ['2041-03-30', '14:30'], ['2041-03-30', '19:30'], ['2041-04-01', '19:30']]) {
    nights.push(await venue.night(HALL, { venue_id: 'globe', name: 'Hamlet', series: 'hamlet', event_date, show_time }));
  }
  await nights[1].call('POST', '/cancel', { reason: 'Illness' });
  await ada.page.goto(`${venue.server.base}/?venue=globe`);
  await ada.counts('.programme li', 1);
  await ada.fits('run-venue');
  await ada.press('dates');
  await ada.readsAll('.run li b', ['From €20.00', 'Cancelled', 'From €20.00', 'From €20.00']);
  await ada.readsAll('.run td:nth-child(4) a', ['28']); // a Thursday
  await ada.use(ada.page.locator('.run td a', { hasText: '30' }));
  await ada.reads('.run a:focus', /14:30/);
  await ada.inspect('run-calendar');
  await ada.press('month-next');
  await ada.use(ada.page.locator('.run td a'));
  await ada.mapIsReady();
  await ada.press('dates');
  await ada.reads('.run li [aria-current]', /1 Apr 2041/);
});

test('a guest buys a package through the waiting room', async (t) => {
  const ada = await ProbingBuyer.start(t, PHONE);
  const nights = await season('queued', { waiting_room: { ...OPEN_ROOM, scope: 'series' }, ticket_types: { child: { Stalls: eur(10) } }, checkout: { ticket_names: 'optional' } });
  await nights[2].call('POST', '/seats', { action: 'block', seat_ids: ['A-8'] });
  await ada.page.goto(`${venue.server.base}/?event=${nights[1].id}`);
  await ada.press('dates');
  await ada.reads('.packages b', 'From €56.00');
  await ada.fits('season-calendar');
  await ada.use(ada.page.locator('.packages a'));
  await mapShows(ada, '00000002');
  await ada.reads('h1', 'Season 2040');
  await ada.reads('.legend', /€111\.00/);
  await ada.fits('season-queue');
  await ada.passQueue();

  // The map follows the other nights, and the basket has a line for each seat.
  await nights[1].call('POST', '/seats', { action: 'block', seat_ids: ['A-7'] });
  await mapShows(ada, '00000022');
  await ada.map.choose('A-1', 'A-2');
  await ada.reads('.total strong', '€217.00');
  await ada.fits('season-chosen');
  await pressInSheet(ada, 'hold');
  await ada.reaches('held');
  await ada.counts('.rise', 0);

  // The page of a single night leaves that hold alone, and the package's finds it from any night.
  await ada.open(nights[0]);
  await ada.map.choose('A-4');
  await ada.reads('.total strong', '€46.00');
  await ada.page.goto(`${venue.server.base}/?event=${nights[2].id}&package=season`);
  await ada.reaches('held');
  await ada.reveal('type-1');
  await ada.page.selectOption('[data-key=type-1]', 'child');
  await until('the changed hold', async () => (await ada.hears('hold')).amount.amount === 167_00);
  await ada.readsAll('.chosen .price', ['€106.00', '€56.00']);
  const { expires_at } = await ada.hears('hold');
  await ada.press('extend');
  await until('more time', async () => (await ada.hears('hold')).expires_at !== expires_at);
  await ada.press('season-dates');
  await ada.inspect('season-held');
  await ada.page.locator('.order').getByLabel(/seat 1/).fill('Ada Lovelace');
  const { booking_id } = await ada.book();
  await nightsAre(ada, 'valid', 'valid', 'valid');
  await ada.counts('.ticket', 2);
  await ada.reads('.ticket', /Ada Lovelace/);
  await ada.reads('.receipt', /^Tickets€162\.00.*Paid/);
  await ada.fits('season-booked');
  const { passes } = await venue.call('GET', `/v1/bookings/${booking_id}/tickets`);
  assert.equal(await ada.scan(passes[1].pass_id), passes[1].ticket);
});

test('a shop sells the rest of a season, with a tax that each night rounds', async (t) => {
  const ada = await ProbingBuyer.start(t);
  const nights = await season('taxed', { taxes: { sales: { percent: 7.25 } } });
  await nights[0].call('POST', '/cancel', { reason: 'Snow' });
  await ada.page.goto(venue.shop);
  await ada.put(nights[0], 'seat-map', 'checkout');
  await ada.set('usher-checkout', { package: 'season', token: await tokenOf('taxpayer') });
  await mapShows(ada, '00000000');
  await ada.reads('.season', /dates that are left.*2 dates/);
  await ada.holdBest();
  const { amount, seat_ids } = await ada.hears('hold');
  await ada.reads('.total strong', `€${(amount.amount / 100).toFixed(2)}`);
  await ada.counts('.rise', 0);
  await ada.until(({ map }) => map.seats.total[0] === 6);
  await ada.press('release');
  await mapShows(ada, '00000000');
  await ada.press('again');
  await ada.map.marks('selected', seat_ids);
  await ada.press('clear');

  ada.expected.push(/status of 404|unknown_package/);
  await nights[1].call('DELETE', '/packages/season');
  await ada.reads('#basket .hint', /not on sale/);
});

/** @param {string} holderId */
async function tokenOf(holderId) {
  return buyerToken(await venue.server.createKey('shop', { venues: ['venue'] }), { holder_id: holderId, venues: ['venue'] });
}

test('a season has one code, and each night can be resold, cancelled or exchanged', async (t) => {
  const ada = await ProbingBuyer.start(t, PHONE);
  const own = await Venue.start(t, { keys: true, flags: mail.flags });
  const nights = await season('league', {}, own);
  const cup = await own.night(HALL, { name: 'Cup', show_time: '21:00', series: 'league', prices: { Stalls: eur(10), Pit: eur(10) } });
  const { booking_id } = await sell('fan', nights[0], { package: 'season', seat_ids: ['A-1'] });
  const { passes: [pass] } = await own.call('GET', `/v1/bookings/${booking_id}/tickets`);
  await ada.page.goto(await mail.link('fan@example.org'));
  await ada.use(ada.page.locator(`[data-night="${nights[1].id}"] button`));
  await ada.reads('dialog', /Karpaty.*€35\.33/);
  await ada.fits('season-resale');
  await ada.press('give-back-now');
  await nightsAre(ada, 'valid', 'listed', 'valid');
  await nights[1].has('available', 'A-1');
  await ada.inspect('season-listed');
  await ada.use(ada.page.locator('[data-key^=take-back]'));
  await nightsAre(ada, 'valid', 'valid', 'valid');

  await nights[0].call('POST', '/cancel', { reason: 'Snow' });
  await own.call('POST', `/v1/bookings/${booking_id}/move`, { event_ids: [nights[2].id], event_id: cup.id });
  await ada.page.reload();
  await nightsAre(ada, 'cancelled', 'valid', 'exchanged', 'own');
  await ada.readsAll('.ticket h3', ['Season 2040', 'Cup']);
  await ada.reads('[data-status=cancelled] .refund', /has been refunded/);
  await ada.counts('svg.qr', 2);
  await ada.screenshot('season-tickets', { fullPage: true });

  // The saved copy is found at any night.
  await ada.until(async () => (await navigator.serviceWorker.getRegistrations())[0]?.active?.state === 'activated');
  ada.expected.push(/net::ERR_/);
  await own.server.kill();
  await ada.page.goto(`${own.server.base}/?event=${nights[1].id}`);
  await ada.finds('#surface[data-state=saved]');
  assert.equal(await ada.scan(pass.pass_id), pass.ticket);
  await ada.counts('.notice.warn', 0);
});

test('an exchanged ticket is replaced on the page of its old night', async (t) => {
  const ada = await ProbingBuyer.start(t, PHONE);
  const [old, , other] = await season('exchange', { fees: undefined });
  const { booking_id } = await sell('late', old, { seat_ids: ['A-1'] });
  await ada.open(old, `#token=${await tokenOf('late')}`);
  await ada.press('my-tickets');
  await ada.readsAll('.ticket h3', ['Metalist – Dynamo']);
  await venue.call('POST', `/v1/bookings/${booking_id}/move`, { event_id: other.id });
  await nightsAre(ada, 'exchanged', 'valid');
  await ada.readsAll('.ticket h3', ['Metalist – <Zorya>']);
  await ada.counts('svg.qr', 1);
  await ada.fits('season-exchanged');
});

test('subscribers renew with other seats, decline, or come too late', async (t) => {
  const ada = await ProbingBuyer.start(t, PHONE);
  const [last] = await season('last');
  for (const [name, ...seat_ids] of [['loyal', 'A-1', 'A-2'], ['leaving', 'A-5', 'A-6'], ['slow', 'A-8']]) await sell(name, last, { package: 'season', seat_ids });
  const nights = await season('next', { onsale_at: '2039-01-01T00:00:00Z', waiting_room: { ...OPEN_ROOM, scope: 'series' } });
  for (const night of nights) await night.call('POST', '/seats', { action: 'allot', seat_ids: ['A-3'], channel: 'club', channel_key: 'members-only-2040' });
  await nights[0].call('POST', '/packages/season/renewals', { from_event_id: last.id, channel: 'club', deadline: new Date(Date.now() + 20 * 86_400_000).toISOString() });
  const open = async (/** @type {string} */ name) => {
    await ada.page.goto('about:blank');
    await ada.page.goto(await mail.link(`${name}@example.org`, 'offer'));
  };

  await open('loyal');
  await ada.reaches('held');
  await mapShows(ada, '11002202');
  await ada.fits('renewal-map');
  await ada.map.choose('A-3');
  await ada.reads('.problem', /remove the seat/);
  await pressInSheet(ada, 'remove-0');
  await ada.map.marks('mine', ['A-2', 'A-3']);
  await ada.inspect('renewal-held');
  await ada.book();
  await nights[2].has('booked', 'A-2', 'A-3');
  await ada.page.reload();
  await ada.reads('#basket-title', 'You have renewed');
  await ada.press('open');
  await ada.counts('svg.qr', 2);
  await ada.fits('renewal-paid');

  await open('leaving');
  await pressInSheet(ada, 'remove-4');
  await ada.fits('renewal-fewer');
  await ada.press('keep-fewer');
  await nights[2].has('available', 'A-5');
  await ada.press('decline');
  await ada.press('confirm');
  await ada.reads('#basket-title', /declined/);
  await nights[2].has('available', 'A-6');

  const { items: [{ hold_id }] } = await nights[0].call('GET', '/packages/season/renewals?status=held');
  const { items } = await venue.call('GET', `/v1/reservations/${hold_id}`);
  await venue.call('POST', `/v1/reservations/${hold_id}/extend`, { fencing_tokens: Object.fromEntries(items.map((item) => [item.event_id, item.fencing_token])), ttl_seconds: 1 });
  await nights[0].has('available', 'A-8');
  await open('slow');
  await ada.reads('#basket-title', /time to renew has ended/);
  await ada.fits('renewal-expired');
  await ada.press('more');
  await ada.finds('usher-queue[data-queue]');
});
