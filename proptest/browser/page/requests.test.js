// Requests in a waiting room, a ballot and presales, on a phone.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { buyerToken } from '../../../transport/web/backend/token.js';
import { phone, ProbingBuyer, visitShop } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { eur, OPEN_ROOM, upTo, Venue } from './support/venue.js';

/** @typedef {import('./support/venue.js').Night} Night */

const PHONE = phone(390, 844);
const ROWS = { A: 'Front', B: 'Middle', C: 'Middle', D: 'Rear', E: 'Rear' };
const seatsIn = (rows) => [...rows].flatMap((row) => upTo(8).map((n) => `${row}-${n}`));
const seat = (seat_id) => ({ seat_id, number: seat_id.slice(2), category: ROWS[seat_id[0]], accessible: seat_id === 'E-1', companion: seat_id === 'E-2' });
const HOUSE = {
  chart: { categories: ['Front', 'Middle', 'Rear'].map((name) => ({ name })), sections: [{ name: 'Stalls', rows: Object.keys(ROWS).map((name) => ({ name, seats: seatsIn(name).map(seat) })) }] },
  prices: { Front: eur(80), Middle: eur(55), Rear: eur(30) },
};
const inDays = (days) => new Date(Date.now() + days * 86_400_000).toISOString();

const mail = new Mailbox();
const venue = await Venue.start({ after }, { keys: true, flags: mail.flags });
const sale = (settings) => venue.night(HOUSE, { name: 'Hamlet', show_time: '19:30', guest_checkout: true, ...settings });
/** @param {Night} night @param {string} rows */
const block = (night, rows) => night.call('POST', '/seats', { action: 'block', seat_ids: seatsIn(rows) });

/** Returns an event whose line moves only after `admit()`. */
async function stoppedLine(settings = {}) {
  const night = await sale({ ...settings, waiting_room: { ...OPEN_ROOM, max_active: 1, first_use_seconds: 300, ...settings.waiting_room } });
  const first = await night.call('POST', '/queue', { holder_id: 'first' });
  return { night, first, admit: () => venue.call('DELETE', `/v1/queue/${first.ticket}`) };
}

/** @param {import('../harness/index.js').Scope} t @param {Night} night */
async function arrive(t, night, rest = '') {
  const buyer = await ProbingBuyer.start(t, PHONE);
  await buyer.open(night, rest);
  return buyer;
}

/** Presses these controls, and saves the request. @param {ProbingBuyer} buyer @param {string[]} keys */
async function request(buyer, ...keys) {
  for (const key of [...keys, 'request-save']) await buyer.press(key);
  await buyer.finds('.card.request');
}

/** @param {ProbingBuyer} buyer @param {string} email */
async function list(buyer, email) {
  await buyer.press('request-list');
  await buyer.page.fill('[data-key=list-email]', email);
  await buyer.fits('to-list');
  await buyer.press('list-join');
}

/** @param {ProbingBuyer} buyer @param {number} count */
const seesFree = (buyer, count) => buyer.reads('.count.is-available b', String(count));

test('a buyer asks, hears the bad news, and finds their second choice held', async (t) => {
  const { night, admit } = await stoppedLine({ ticket_types: { child: { Front: eur(40), Middle: eur(25) } } });
  const rivals = await Promise.all(upTo(12).map((n) => night.call('POST', '/queue', { holder_id: `rival-${n}`, request: { quantity: 4 } })));
  const ada = await arrive(t, night);
  for (const key of ['join', 'request-open', 'best-quantity-more', 'best-type-0-more', 'request-category-0', 'request-category-1']) await ada.press(key);
  await ada.page.fill('[data-key=request-price]', 'cheap');
  await ada.press('request-save');
  await ada.reads('#request-price-error', /enter an amount/);
  await ada.page.fill('[data-key=request-price]', '€ 89,50');
  await ada.inspect('asking');
  await request(ada);
  await ada.reads('.request', /3 tickets · side by side · child: 1Front, or else Middle · up to €89\.50 each/);
  await ada.reads('.odds', '48 tickets are wanted ahead of you, and 40 are left.');
  await ada.readsAll('.stock tr', ['Front€80.008 left', 'Middle€55.0016 left', 'Rear€30.0016 left']);
  await ada.inspect('waiting');

  await block(night, 'A');
  await ada.reads('#polite', /None left at the moment: Front\./);
  await ada.sees(ada.page.locator('#queue .notice.warn'), /Front/);
  await ada.inspect('bad-news');

  for (const { ticket } of rivals) await venue.call('DELETE', `/v1/queue/${ticket}`);
  await admit();
  for (const reloaded of [false, true]) {
    if (reloaded) await ada.page.reload();
    await ada.reads('#basket-title', 'Your wait is over: 3 seats');
    await ada.sheetIs('open');
    await ada.reads('.total strong', '€135.00');
    await ada.finds('usher-seat-map[data-live=polling]');
  }
  await ada.inspect('seats-ready');

  await ada.press('release');
  await ada.sheetIs('closed');
  await ada.mapIsReady();
  await ada.choose('D-1');
});

test('a request that nothing fits goes to the waiting list with an address, before or after the turn', async (t) => {
  const { night, first, admit } = await stoppedLine();
  await block(night, 'A');
  const [ada, bob] = [await arrive(t, night), await arrive(t, night)];
  for (const buyer of [ada, bob]) await request(buyer, 'join', 'request-open', 'request-category-0');
  const { admission_token } = await venue.call('GET', `/v1/queue/${first.ticket}`);
  const rest = await venue.call('POST', '/v1/reservations', { event_id: night.id, holder_id: 'first', seat_ids: seatsIn('BCDE') }, { 'Admission-Token': admission_token });
  await bob.reads('#polite', /There is nothing left at the moment/);
  assert.equal(await bob.page.locator('.stock tr:not(.gone)').count(), 0);
  await bob.fits('sold-out');
  await list(bob, 'bob@example.org');
  await bob.reads('#queue .notice.good', /waiting list too/);
  await bob.page.locator('[data-key=request-withdraw]').press('Enter'); // the dialog has closed the sheet
  await bob.counts('.card.request', 0);
  await bob.queueIs('waiting');

  await venue.call('DELETE', `/v1/reservations/${rest.hold_id}`);
  await admit();
  await ada.sees(ada.page.locator('.miss'), /No free seats fitted your request/);
  await ada.mapIsReady();
  await ada.inspect('nothing-fitted');
  await list(ada, 'ada@example.org');
  await ada.reads('.miss', /You are on the waiting list/);
  const { items } = await night.call('GET', '/waitlist');
  assert.deepEqual(items.map((entry) => [entry.email, entry.quantity, entry.choices?.categories ?? [entry.category]]), [['bob@example.org', 2, ['Front']], ['ada@example.org', 2, ['Front']]]);
});

test('a hold for another night waits until the tab is visible, and says that it lacks a ticket type', async (t) => {
  const child = { Front: eur(40) };
  const { night, admit } = await stoppedLine({ series: 'tour', ticket_types: { apprentice: child, child } }); // only types of both nights are offered
  const second = await sale({ series: 'tour', ticket_types: { child }, waiting_room: (await night.call('GET', '')).waiting_room });
  await block(night, 'A');
  const ada = await arrive(t, night);
  await request(ada, 'queue-open', 'join', 'request-open', 'best-type-0-more', 'request-category-0');
  await ada.counts('.stock caption', 2);
  await second.change({ ticket_types: { child: null } });
  const turnTab = (state) => ada.run((_, value) => Object.defineProperty(document, 'visibilityState', { value, configurable: true }).dispatchEvent(new Event('visibilitychange')), state);
  await turnTab('hidden');
  await admit();
  const { hold_id } = await ada.hears('admit');
  await ada.queueIs('admitted');
  assert.match((await venue.call('GET', `/v1/reservations/${hold_id}`)).holder_id, /^usher-queue-/);
  await turnTab('visible');
  assert.equal((await ada.hears('hold')).event_id, second.id);
  await ada.reads('#basket .notice.warn', /standard price/);
  await ada.press('release');
  await ada.reaches('choosing');
  await ada.open(night);
  await seesFree(ada, 32);
  await ada.choose('D-1');
});

test('a request for two nights can go to the waiting list of the other', async (t) => {
  const { night, admit } = await stoppedLine({ series: 'run' });
  const second = await sale({ series: 'run', name: 'Macbeth', waiting_room: (await night.call('GET', '')).waiting_room });
  for (const each of [night, second]) await block(each, 'A');
  const ada = await arrive(t, night);
  await request(ada, 'queue-open', 'join', 'request-open', 'request-category-0');
  await admit();
  await ada.finds('.miss');
  for (const key of ['request-list', 'list-night']) await ada.press(key);
  await ada.reads('h1', /Macbeth/);
  await list(ada, 'ada@example.org');
  await ada.reads('.miss', /You are on the waiting list/);
  assert.equal((await second.call('GET', '/waitlist')).items.length, 1);
});

test('a queue alone takes requests only if the page wants them, and not with a return URL', async (t) => {
  const { night, admit } = await stoppedLine({ waiting_room: { return_urls: [`${venue.shop}/back`] } });
  const ada = await visitShop(t, night, ['queue']);
  const bob = await arrive(t, night, `&return_url=${venue.shop}/back`);
  for (const buyer of [ada, bob]) {
    await buyer.press('join');
    await buyer.finds('.stock');
    await buyer.counts('[data-key=request-open]', 0);
  }
  await ada.page.reload();
  await ada.put(night, 'queue');
  await ada.run(({ $ }) => $('usher-queue').setAttribute('requests', 'on'));
  await request(ada, 'request-open');
  await admit();
  assert.equal((await ada.hears('hold')).seat_ids.length, 2);
});

test('the mail of a ballot opens the seats on another device', async (t) => {
  const ballot = { series: 'ballot', onsale_at: inDays(3), waiting_room: { ...OPEN_ROOM, first_use_seconds: 2 * 86_400 } };
  const [night, second] = [await sale(ballot), await sale(ballot)];
  const ada = await arrive(t, night);
  await ada.press('queue-open');
  await ada.page.fill('[data-key=queue-email]', 'ada@example.org');
  await ada.inspect('ballot-join');
  await request(ada, 'join', 'request-open');
  await ada.page.goto('about:blank');
  for (const each of [night, second]) await each.change({ onsale_at: new Date() });

  const tablet = await ProbingBuyer.start(t, PHONE);
  await tablet.page.goto(await mail.link('ada@example.org', 'offer'));
  await tablet.queueIs('admitted');
  await tablet.page.goto(new URL(`?event=${second.id}`, tablet.page.url()).href); // the link opens that night too, which leads back
  await tablet.page.waitForURL((url) => url.searchParams.get('event') === night.id);
  await tablet.reads('#queue .timer', /^1 day 23 hrs?$/);
  await tablet.inspect('ballot-turn');
  assert.equal((await night.call('GET', '/room')).in_shop, 0);
  await tablet.press('show-seats');
  await tablet.reads('#basket .timer', /^1 day 23 hrs?$/);
  assert.equal(await tablet.page.inputValue('#basket input[type=email]'), 'ada@example.org');
  await tablet.fits('ballot-held');
  await tablet.book();
});

test('a code opens the seats of its presale, and no others', async (t) => {
  const night = await sale({ onsale_at: inDays(3), pair_companions: true, channels: { fans: { key: 'OpenSesame', seat_ids: seatsIn('E'), presale: { from: inDays(-1) } } } });
  const ada = await arrive(t, night);
  ada.expected.push(/status of 40[39]/);
  await ada.reads('#basket-title', 'Sales have not opened yet');
  await ada.press('presale-open');
  await ada.page.fill('[data-key=presale-code]', 'barley');
  await ada.press('presale-apply');
  await ada.reads('#presale-code-error', /not valid/);
  await ada.inspect('presale-code');
  await ada.page.fill('[data-key=presale-code]', ' OpenSesame ');
  await ada.press('presale-apply');
  await ada.reads('#basket-title', 'Choose your seats');
  await ada.open(night);
  await seesFree(ada, 8);
  await ada.reads('#basket .hint', /Companion seats are sold only with/);
  await ada.inspect('presale-open');
  await ada.choose('E-2');
  await ada.reads('.problem', /Companion seats are sold only with/);
  await ada.choose('E-1');
  await ada.press('hold');
  await ada.reaches('held');
  await night.change({ onsale_at: new Date() });
  await seesFree(ada, 38);
});

test('a buyer waits in the lobby of a presale and in the general one, and is shown the line that admits them', async (t) => {
  const night = await sale({ onsale_at: inDays(3), waiting_room: OPEN_ROOM, channels: { fans: { key: 'OpenSesame', presale: { from: inDays(0.5), all_seats: true } } } });
  const ada = await arrive(t, night, '#presale=OpenSesame');
  await ada.reads('#queue .timer', /^1[12]:\d\d:\d\d$/);
  await ada.press('join');
  await ada.queueIs('lobby');
  await ada.inspect('presale-lobby');
  await ada.press('other-line');
  await ada.reads('#queue .timer', /days/);
  await ada.press('join');
  await ada.queueIs('lobby');
  await night.change({ channels: { fans: { presale: { from: inDays(0) } } } });
  assert.equal((await ada.hears('admit')).channel, 'fans');
  await ada.mapIsReady();
  await ada.choose('A-1');
  await ada.press('hold');
  await ada.reaches('held');
});

test('when the general line has nothing left, a token’s channel leads to its own', async (t) => {
  const night = await sale({ waiting_room: OPEN_ROOM, channels: { fans: { key: 'OpenSesame', seat_ids: seatsIn('A') } } });
  await block(night, 'BCDE');
  const key = await venue.server.createKey('shop', { venues: ['venue'] });
  const ada = await arrive(t, night, `#token=${buyerToken(key, { holder_id: 'ada', venues: ['venue'], channels: ['fans'] })}`);
  for (const key of ['join', 'other-line']) await ada.press(key);
  await ada.passQueue();
  await seesFree(ada, 8);
  await ada.choose('A-1');
  await ada.press('hold');
  await ada.reaches('held');
});

/** Returns a buyer with a request in the lobby of a presale. @param {import('../harness/index.js').Scope} t */
async function fanInLobby(t, all_seats = false) {
  const night = await sale({ onsale_at: inDays(3), waiting_room: OPEN_ROOM, channels: { fans: { key: 'OpenSesame', seat_ids: all_seats ? undefined : seatsIn('A'), presale: { from: inDays(1), all_seats } } } });
  const ada = await arrive(t, night, '#presale=OpenSesame');
  await request(ada, 'join', 'request-open');
  return { night, ada, changeFans: (fans) => night.change({ channels: { fans } }) };
}

test('a buyer whose presale ends is told, and takes their request to the general line', async (t) => {
  const { ada, changeFans } = await fanInLobby(t, true);
  await ada.reads('.presale', /general sale has its own queue/);
  await changeFans({ presale: { from: inDays(-2), until: inDays(-1) } });
  await ada.reads('.presale', /not in the queue for the general sale yet/);
  await ada.press('join');
  await ada.reads('.card.request', /2 tickets/);
});

test('a hold in one line is shown to a buyer whom the other has admitted with nothing', async (t) => {
  const { night, ada, changeFans } = await fanInLobby(t);
  await ada.press('other-line');
  await ada.press('join');
  await ada.queueIs('lobby');
  await night.change({ onsale_at: inDays(0) });
  await ada.queueIs('admitted');
  await changeFans({ presale: { from: inDays(0) } });
  await ada.reaches('held');
});

test('a place outlasts the replacement of its code, and a node that lacks the queue’s script', async (t) => {
  const { ada, changeFans } = await fanInLobby(t);
  ada.expected.push(/status of 40[34]/);
  await changeFans({ key: 'OpenBarley' });
  await ada.page.route(/onsale\.js/, (route) => route.fulfill({ status: 404 }), { times: 2 });
  await ada.page.reload();
  await ada.reads('.presale', /no longer valid/);
  await changeFans({ presale: { from: inDays(0) } });
  await ada.reaches('held');
});

test('a join with a code that lands in the general line shows the general sale', async (t) => {
  const night = await sale({ waiting_room: OPEN_ROOM, channels: { fans: { key: 'OpenSesame', seat_ids: seatsIn('A') } } });
  await block(night, 'BCDE');
  const ada = await arrive(t, night, '#presale=OpenSesame');
  for (const key of ['join', 'other-line']) await ada.press(key);
  await ada.reads('.presale', /queue for your group/);
  const { ticket } = await night.call('POST', '/queue', { holder_id: 'bob', channel: 'fans' });
  const { admission_token } = await venue.call('GET', `/v1/queue/${ticket}`);
  await venue.call('POST', '/v1/reservations', { event_id: night.id, holder_id: 'bob', channel_key: 'OpenSesame', seat_ids: seatsIn('A') }, { 'Admission-Token': admission_token });
  await night.call('PATCH', '/room', { state: 'paused' });
  await night.call('POST', '/seats', { action: 'unblock', seat_ids: seatsIn('BC') });
  await ada.press('join');
  await ada.reads('.presale', /queue for the general sale/);
  await ada.queueIs('waiting');
});
