// Guests at a server that has keys, bot protection and mail: buying, confirming an address, mailed links, and the venue's page.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { PNG } from 'pngjs';
import { buyerToken } from '../../../transport/web/backend/token.js';
import { startSite } from '../harness/index.js';
import { phone, ProbingBuyer, visit } from './support/buyer.js';
import { startGateway } from './support/gateway.js';
import { Mailbox } from './support/mailbox.js';
import { eur, HALL, OPEN_ROOM, upTo, Venue } from './support/venue.js';

const PHONE = phone(390, 844);
const GUESTS = { name: 'Hamlet', show_time: '19:30', guest_checkout: true };
const CONFIRMED = { ...GUESTS, confirm_email: true };
const ONE_SEAT = { chart: 'seat_id,section,row,number,category\nA-1,Stalls,A,1,Stalls', prices: { Stalls: eur(40) } };
const PROFILE = { name: 'Riverside <Playhouse>', address: '12 Quay Street\nBristol BS1 4DB', contact_email: 'box@example.org', terms_url: 'https://example.org/terms', privacy_url: 'https://example.org/privacy' };
const CHALLENGED = /status of 403/;
const OFFLINE = /net::ERR_|status of 502|usher: http_502/;

const mail = new Mailbox();
const venue = await openVenue({ after }, '--check-people', 'join,hold');

/** Start a test's buyers first, so that their pages close before the server ends. @param {import('../harness/index.js').Scope} t @param {string[]} flags */
async function openVenue(t, ...flags) {
  const opened = await Venue.start(t, { keys: true, flags: [...mail.flags, ...flags] });
  const logo = new PNG({ width: 96, height: 96 });
  for (let i = 0; i < 96 * 96; i++) logo.data.set([150, 20, 60, Math.hypot((i % 96) - 48, i / 96 - 48) < 40 ? 255 : 0], 4 * i);
  await opened.call('PUT', '/v1/venues/venue', PROFILE);
  await opened.call('PUT', '/v1/venues/venue/logo', PNG.sync.write(logo), { 'Content-Type': 'image/png' });
  return opened;
}

/** @param {ProbingBuyer} buyer @param {string} key @param {string} text */
const type = (buyer, key, text) => buyer.page.fill(`[data-key=${key}]`, text);
/** @param {ProbingBuyer} buyer @param {string} state */
const shows = (buyer, state) => buyer.finds(`#surface[data-state=${state}]`);
/** @param {ProbingBuyer} buyer */
const stored = (buyer) => buyer.run(() => JSON.stringify([localStorage, sessionStorage]));
/** @type {import('./support/buyer.js').Script} */
const workers = async () => (await navigator.serviceWorker.getRegistrations()).filter(({ active }) => active?.state === 'activated').length;

/** Inspects the page in both themes. @param {ProbingBuyer} buyer @param {string} name */
async function inspect(buyer, name) {
  await buyer.inspect(`page-${name}-light`);
  await buyer.page.emulateMedia({ colorScheme: 'dark' });
  await buyer.counts('.frame:not(.dark)', 0);
  await buyer.fits(`page-${name}-dark`);
  await buyer.page.emulateMedia({ colorScheme: 'light' });
}

/** @param {ProbingBuyer} buyer @param {string} email */
async function confirm(buyer, email) {
  buyer.expected.push(CHALLENGED);
  await type(buyer, 'confirm-email', email);
  await buyer.press('send-code');
  await type(buyer, 'confirm-code', await mail.code(email));
}

/** Sells A-1 of each event as one order, without a browser. @param {string} email @param {import('./support/venue.js').Night[]} nights */
async function sell(email, ...nights) {
  const items = nights.map(({ id }) => ({ event_id: id, seat_ids: ['A-1'] }));
  const { hold_id } = await venue.call('POST', '/v1/reservations', { holder_id: 'counter', ...(items.length > 1 ? { items } : items[0]) });
  const booking = await venue.call('POST', '/v1/bookings', { hold_id, email, payment: { method: 'sandbox' } });
  return { ...booking, link: await mail.link(email) };
}

test('a guest buys on a phone, and shows the ticket while the server is gone', async (t) => {
  const ada = await ProbingBuyer.start(t, PHONE);
  const own = await openVenue(t);
  await ada.open(await own.night(HALL, GUESTS));
  await ada.reads('#venue-name', PROFILE.name);
  await inspect(ada, 'event');
  await ada.hold('A-1');
  await type(ada, 'order-email', 'ada@example.org');
  await inspect(ada, 'checkout');
  const { holder_id, language, tickets: [{ ticket_id }] } = await ada.book();
  assert.match(holder_id, /^usher-guest-/);
  assert.equal(language, 'en-GB');
  await ada.reads('.mailed', /ada@example\.org/);
  await ada.reads('.keep-mail', /Keep that e-mail/);
  await ada.reads('.ticket .venue', /12 Quay Street/);
  await inspect(ada, 'booked');
  const code = await ada.scan(ticket_id);
  const link = await mail.link('ada@example.org');
  await ada.gets(workers, 1);

  ada.expected.push(OFFLINE);
  await own.server.kill();
  await ada.devtools.send('Network.clearBrowserCache');
  for (const url of [ada.page.url(), link]) {
    await ada.page.goto('about:blank');
    await ada.page.goto(url);
    await shows(ada, 'saved');
    assert.equal(await ada.scan(ticket_id), code);
  }
  await inspect(ada, 'offline');

  await own.server.run();
  await ada.press('to-event');
  await ada.press('my-tickets');
  await ada.finds('usher-tickets[data-count="1"]');
  await ada.use(ada.page.locator('usher-tickets [data-key=sign-out]'));
  await ada.press('confirm');
  await ada.finds('usher-tickets[data-state=none]');
  await ada.gets(workers, 0);
  assert.doesNotMatch(await stored(ada), new RegExp(`${ticket_id}|${holder_id}`));
  await ada.press('find-open');
  await inspect(ada, 'find');
});

test('an address is confirmed despite a typo, a wrong code and a reload, and the chosen seats are held', async (t) => {
  const bea = await visit(t, await venue.night(HALL, CONFIRMED), PHONE);
  bea.expected.push(/status of 403/);
  await bea.map.choose('A-1', 'A-2');
  await bea.press('hold');
  await type(bea, 'confirm-email', 'bea@example');
  await bea.press('send-code');
  await bea.finds('[data-key=confirm-email][aria-invalid=true]');
  await inspect(bea, 'address');
  await type(bea, 'confirm-email', 'typo@example.org');
  await bea.press('send-code');
  await bea.press('change-email');
  await type(bea, 'confirm-email', 'bea@example.org');
  await bea.press('send-code');
  await type(bea, 'confirm-code', (await mail.code('bea@example.org')) === '000000' ? '111111' : '000000');
  await bea.finds('[autocomplete=one-time-code][aria-invalid=true]');
  await inspect(bea, 'code');
  await bea.press('send-again');
  const code = await mail.code('bea@example.org');
  await bea.finds('.confirming form[aria-busy=false]');

  await bea.page.reload();
  await type(bea, 'confirm-code', ` ${code.slice(0, 3)} ${code.slice(3)} `);
  await bea.reaches('held');
  const { seat_ids, email } = await bea.book();
  assert.deepEqual([seat_ids, email], [['A-1', 'A-2'], 'bea@example.org']);

  await bea.press('sign-out');
  await bea.press('confirm');
  await bea.reaches('choosing');
  assert.doesNotMatch(await stored(bea), /bea@|tkt_/);
  await bea.press('my-tickets');
  await bea.press('confirm-open');
  await confirm(bea, 'bea@example.org');
  await bea.finds('usher-tickets[data-count="2"]');
});

test('through a gateway, a confirmed guest has one place in the queue on two devices', async (t) => {
  const night = await venue.night(HALL, { ...CONFIRMED, waiting_room: OPEN_ROOM });
  await night.call('PATCH', '/room', { state: 'paused' });
  const devices = [await ProbingBuyer.start(t), await ProbingBuyer.start(t, PHONE)];
  const { address } = await startGateway(t, venue.server, 'gateway');
  for (const cem of devices) {
    await cem.page.goto(`http://${address}/?event=${night.id}`);
    await cem.press('join');
    await confirm(cem, 'cem@example.org');
    await cem.queueIs('waiting');
    await cem.reads('.position strong', '1');
  }
  await night.call('PATCH', '/room', { state: 'open' });
  await devices[0].queueIs('admitted');
  await devices[0].hold('A-1');
  await devices[0].book();
});

test('on another origin and without storage, a guest buys, and confirms once the event asks for it', async (t) => {
  const night = await venue.night(HALL, GUESTS);
  const dan = await ProbingBuyer.start(t);
  await dan.page.addInitScript(() => ['localStorage', 'sessionStorage'].forEach((name) => Object.defineProperty(window, name, { get: () => { throw new Error('blocked'); } })));
  await dan.page.goto(venue.shop);
  await dan.put(night, 'seat-map', 'checkout', 'tickets');
  await dan.mapIsReady();
  await dan.hold('A-1');
  await dan.book();
  await dan.gets(({ $ }) => $('.ticket .logo')?.naturalWidth, 96);
  await night.change({ confirm_email: true, name: 'Macbeth' });
  await dan.reads('.ticket h3', 'Macbeth');
  await dan.press('more');
  await dan.press('best');
  await confirm(dan, 'dan@example.org');
  await dan.reaches('held');
  assert.equal((await dan.book()).email, 'dan@example.org');
});

test('a shop’s token wins, and its buyer’s tickets are not stored', async (t) => {
  const token = buyerToken(await venue.server.createKey('shop', { venues: ['venue'] }), { holder_id: 'eva', venues: ['venue'] });
  const eva = await ProbingBuyer.start(t);
  eva.expected.push(CHALLENGED);
  await eva.open(await venue.night(HALL, CONFIRMED), `#token=${token}`);
  await eva.hold('A-1');
  await eva.counts('[data-key=order-email]', 0);
  assert.equal((await eva.book()).holder_id, 'eva');
  await eva.finds('svg.qr');
  assert.doesNotMatch(await stored(eva), /tkt_|usher-guest/);
});

test('tabs that open at once are one guest, who is replaced after a leak of the secret', async (t) => {
  const one = await ProbingBuyer.start(t);
  const own = await openVenue(t);
  const night = await own.night(HALL, GUESTS);
  const two = new ProbingBuyer(await one.page.context().newPage());
  await Promise.all([one.open(night), two.open(night)]);
  await one.hold('A-1');
  await two.reaches('held');
  const first = await one.book();
  await one.finds('svg.qr');
  one.expected.push(/status of 401|unauthenticated/);
  await own.call('POST', '/v1/guests/secret/rotate', { overlap_seconds: 0 });
  await two.page.close();
  await one.open(night);
  await one.hold('A-2');
  assert.notEqual((await one.book()).holder_id, first.holder_id);
  await one.press('my-tickets');
  await one.press('saved');
  await shows(one, 'saved');
  await one.scan(first.tickets[0].ticket_id);
});

test('a guest who asks for too many codes is told how long to wait', async (t) => {
  const fay = await ProbingBuyer.start(t);
  const own = await openVenue(t, '--limit', 'recipient-mails=1');
  await fay.page.goto(own.shop);
  await fay.put(await own.night(HALL, { ...CONFIRMED, waiting_room: OPEN_ROOM }), 'queue');
  fay.expected.push(/status of 429/);
  await fay.press('join');
  await type(fay, 'confirm-email', 'fay@example.org');
  await fay.press('send-code');
  await fay.press('send-again');
  await fay.reads('.confirming .error', /\d+ minutes/);
  await type(fay, 'confirm-code', await mail.code('fay@example.org'));
  await fay.queueIs('admitted');
});

for (const settings of [GUESTS, CONFIRMED]) {
  const email = settings === GUESTS ? 'anonymous@example.org' : 'confirmed@example.org';
  test(`${email} joins the waiting list, and pays for the offer on another device`, async (t) => {
    const night = await venue.night(ONE_SEAT, { ...settings, limits: { max_per_claim: 1 } });
    const { booking_id } = await night.book(await night.hold(['A-1']));
    const gil = await visit(t, night, PHONE);
    gil.expected.push(CHALLENGED);
    await gil.reveal('wait-join');
    await gil.press('wait-join');
    if (settings === GUESTS) {
      await gil.finds('[data-key=wait-email][aria-invalid=true]');
      await type(gil, 'wait-email', email);
      await inspect(gil, 'waitlist');
      await gil.press('wait-join');
    } else await confirm(gil, email);
    await gil.reads('.waitlist .hint', new RegExp(email));
    await venue.call('DELETE', `/v1/bookings/${booking_id}`);

    const other = await ProbingBuyer.start(t);
    await other.page.goto(await mail.link(email, 'offer'));
    await other.reaches('held');
    await other.page.reload();
    await other.reaches('held');
    assert.equal((await other.book()).email, email);
  });
}

/** Opens a waiting list offer in a browser that has not joined the list. @param {import('node:test').TestContext} t @param {string} email */
async function openOffer(t, email) {
  const night = await venue.night(ONE_SEAT, { ...GUESTS, limits: { max_per_claim: 1 } });
  const { booking_id } = await night.book(await night.hold(['A-1']));
  const buyer = await visit(t, night);
  buyer.expected.push(CHALLENGED);
  await buyer.reveal('wait-join');
  await type(buyer, 'wait-email', email);
  await buyer.press('wait-join');
  await buyer.reads('.waitlist .hint', new RegExp(email));
  await venue.call('DELETE', `/v1/bookings/${booking_id}`);
  const other = await ProbingBuyer.start(t);
  await other.page.goto(await mail.link(email, 'offer'));
  await other.reaches('held');
  return other;
}

test('forgetting the device reaches the tabs of an offer and of an order', async (t) => {
  const offer = await openOffer(t, 'ned@example.org');
  await offer.book();
  const link = await mail.link('ned@example.org');
  const [one, two] = [new ProbingBuyer(await offer.page.context().newPage()), new ProbingBuyer(await offer.page.context().newPage())];
  for (const tab of [one, two]) {
    await tab.page.goto(link);
    await shows(tab, 'ready');
  }
  await two.press('forget-order');
  await two.press('confirm');
  await one.finds('.programme');
  await offer.reaches('choosing');
  assert.doesNotMatch(await stored(offer), /tkt_|usher\.offer/);
});

test('a buyer who returns from the bank to a dead offer is told about their money', async (t) => {
  const night = await venue.night(HALL, GUESTS);
  const ola = await visit(t, night);
  ola.expected.push(/status of 403/);
  for (const [status, text] of [['succeeded', 'refund'], ['failed', 'offer_failed']]) {
    await ola.page.evaluate((id) => Object.entries({ 'usher.redirected': id, [`usher.offer.${id}`]: 'dead' }).forEach(([key, value]) => sessionStorage.setItem(key, value)), night.id);
    await ola.page.goto(`${venue.server.base}/?event=${night.id}&usher_return=${night.id}&redirect_status=${status}`);
    await ola.finds(`dialog[open] [data-text="payment.back.${text}"]`);
  }
});

test('a tab without the token leaves a shop’s buyer their place in the queue', async (t) => {
  const night = await venue.night(HALL, { ...GUESTS, waiting_room: OPEN_ROOM });
  await night.call('PATCH', '/room', { state: 'paused' });
  const token = buyerToken(await venue.server.createKey('shop', { venues: ['venue'] }), { holder_id: 'pia', venues: ['venue'] });
  const pia = await ProbingBuyer.start(t);
  const guests = [new ProbingBuyer(await pia.page.context().newPage()), new ProbingBuyer(await pia.page.context().newPage())];
  pia.expected.push(CHALLENGED);
  await pia.open(night, `#token=${token}`);
  await pia.press('join');
  await pia.queueIs('waiting');
  for (const tab of guests) await tab.open(night);
  await guests[0].press('join');
  await guests[1].sees(guests[1].page.locator('.position strong'), /^2$/);
  await pia.page.reload();
  await pia.reads('.position strong', '1');
});

test('saved tickets give way to a sale that loads late', async (t) => {
  const night = await venue.night(HALL, { ...GUESTS, mail_to: 'everyone' });
  const rae = await ProbingBuyer.start(t);
  rae.expected.push(CHALLENGED);
  await rae.page.goto((await sell('rae@example.org', night)).link);
  await rae.finds('svg.qr');
  await rae.page.addInitScript(() => {
    const [{ fetch }, released] = [window, new Promise((resolve) => addEventListener('release', resolve))];
    window.fetch = (...request) => released.then(() => fetch(...request));
  });
  await rae.press('to-event');
  await shows(rae, 'saved');
  await rae.run(() => dispatchEvent(new Event('release')));
  await rae.mapIsReady();
  await rae.hold('A-2');
});

test('a link that cannot be opened shows no other order', async (t) => {
  const { link, booking_id } = await sell('sam@example.org', await venue.night(HALL, { mail_to: 'everyone' }));
  const sam = await ProbingBuyer.start(t);
  await sam.page.goto(link);
  await sam.finds('svg.qr');
  await sam.page.addInitScript(() => (window.fetch = () => Promise.reject(new TypeError('offline'))));
  await sam.page.goto('about:blank');
  await sam.page.goto(link.replace(booking_id, `${booking_id}0`));
  await shows(sam, 'failed');
});

test('an order’s link prints and gives back, and a dead one leads to a new link', async (t) => {
  const { link, booking_id } = await sell('hal@example.org', await venue.night(HALL, { name: 'Hamlet', mail_to: 'everyone' }));
  const hal = await ProbingBuyer.start(t, PHONE);
  await hal.page.goto(link);
  await hal.finds('.ticket .logo');
  await inspect(hal, 'order');
  await hal.press('print');
  await hal.page.emulateMedia({ media: 'print' });
  await hal.page.setViewportSize({ width: 703, height: 844 });
  await hal.sees(hal.page.locator('#usher-print .venue'), /Quay Street/);
  await hal.screenshot('page-print');
  await hal.page.emulateMedia({ media: 'screen' });
  await hal.page.setViewportSize(PHONE.viewport);

  await hal.press('give-back');
  await hal.use(hal.page.locator('.return-form .primary'));
  await hal.finds('[data-status=on_sale]');
  assert.doesNotMatch(await stored(hal), /tkt_/);
  await hal.use(hal.page.locator('[data-key^=take-back]'));
  await hal.finds('#surface svg.qr');
  assert.match(await stored(hal), /tkt_/);

  hal.expected.push(/status of 403/);
  await venue.call('PATCH', `/v1/bookings/${booking_id}`, { email: 'ida@example.org' });
  await mail.link('ida@example.org');
  await hal.page.reload();
  await shows(hal, 'dead');
  assert.doesNotMatch(await stored(hal), /tkt_/);
  for (const email of ['nobody@example.org', 'ida@example.org']) {
    await type(hal, 'find-email', email);
    await hal.press('find-send');
    await hal.reads('.find-tickets .good .address', email);
  }
  await inspect(hal, 'dead-link');
  await hal.page.goto(await mail.link('ida@example.org'));
  await shows(hal, 'ready');
  await hal.press('forget-order');
  await hal.press('confirm');
  await hal.finds('.programme');
  assert.doesNotMatch(await stored(hal), /tkt_/);
});

test('an order’s link shows nights that were postponed, unpublished and cancelled', async (t) => {
  const nights = [];
  for (const name of ['One', 'Two', 'Three']) nights.push(await venue.night(HALL, { name, series: 'ring', taxes: { VAT: { percent: 10 } }, mail_to: 'everyone' }));
  const { link, booking_id, tickets } = await sell('jon@example.org', ...nights);
  const [hidden, moved, cancelled] = nights;
  await hidden.change({ unpublished: true });
  await moved.change({ event_date: '2041-06-01' });
  await cancelled.call('POST', '/cancel', { reason: 'Flooding', refund: false });
  const jon = await ProbingBuyer.start(t);
  jon.expected.push(/status of 404/);
  await jon.page.goto(link);
  await shows(jon, 'ready');
  await jon.reads(`[data-event="${moved.id}"] .ticket-head`, /2041.*2040/);
  await jon.reads(`[data-event="${cancelled.id}"] .warn`, /Flooding/);
  await jon.readsAll('.receipt', ['Paid€132.00includes VAT 10\u00a0%: €12.00']);
  await jon.scan(tickets.find(({ event_id }) => event_id === hidden.id).ticket_id);
  await jon.counts('svg.qr', 2);
  await jon.screenshot('page-nights', { fullPage: true });
  await venue.call('DELETE', `/v1/bookings/${booking_id}`);
  await jon.page.reload();
  await shows(jon, 'ready');
  await jon.counts('.ticket', 0);
  assert.doesNotMatch(await stored(jon), /tkt_/);
});

test('below a base path, a saved order outlasts a failing and a hanging network, and other pages have no worker', async (t) => {
  const { link, tickets: [{ ticket_id }] } = await sell('kim@example.org', await venue.night(HALL, { mail_to: 'everyone' }));
  let network = 'up';
  const site = await startSite(t, async (request, response) => {
    if (network === 'hangs') return undefined;
    if (network === 'fails') return response.writeHead(502).end();
    if (!/^\/tickets\/(?!console)/.test(request.url)) return response.end('another page');
    const { method, headers: { authorization = '', accept = '*/*' } } = request;
    const got = await venue.server.request(method, request.url.slice('/tickets'.length), method === 'POST' ? Buffer.concat(await request.toArray()) : undefined, { Authorization: authorization, Accept: accept });
    const body = request.url.startsWith('/tickets/?') ? (await got.text()).replaceAll('="/', '="/tickets/') : Buffer.from(await got.arrayBuffer());
    return response.writeHead(got.status, Object.fromEntries([...got.headers].filter(([name]) => /^content-(type|security)/.test(name)))).end(body);
  });
  const kim = await ProbingBuyer.start(t, { ...PHONE, locale: 'ar' });
  kim.expected.push(OFFLINE);
  const url = link.replace(venue.server.base, `${site}/tickets`);
  await kim.page.goto(url);
  const code = await kim.scan(ticket_id);
  await kim.gets(workers, 1);
  for (const path of ['/?a', '/tickets/console/']) {
    await kim.page.goto(site + path);
    assert.equal(await kim.run(() => navigator.serviceWorker.controller), null);
  }
  for (network of ['fails', 'hangs']) {
    await kim.page.goto('about:blank');
    await kim.page.goto(url, { waitUntil: 'commit' });
    await shows(kim, 'saved');
    await kim.finds('html[lang=ar]');
    await kim.finds('svg.qr');
    if (network === 'hangs') break; // a screenshot may wait for the page to finish loading
    assert.equal(await kim.scan(ticket_id), code);
    await kim.fits('page-offline-arabic');
  }
});

test('a venue’s page lists its coming events', async (t) => {
  const lea = await ProbingBuyer.start(t, PHONE);
  const own = await openVenue(t);
  await lea.page.goto(`${own.server.base}/?venue=venue`);
  await lea.finds('.no-events');
  await inspect(lea, 'venue-empty');

  const first = await own.night(HALL, { name: 'Hamlet', show_time: '19:30' });
  await (await own.night(ONE_SEAT, { ...GUESTS, name: 'An Evening with the Riverside Chamber Orchestra' })).hold(['A-1']);
  await own.night(HALL, { ...GUESTS, name: 'The Tempest', onsale_at: '2039-10-01T09:00:00Z' });
  await (await own.night(HALL, { ...GUESTS, name: 'Macbeth' })).call('POST', '/cancel', { reason: 'Flooding' });
  await own.night(HALL, { unpublished: true });
  await Promise.all(upTo(18).map(() => own.night()));
  await lea.open(first);
  await lea.use(lea.page.locator('#venue-name'));
  await shows(lea, 'ready');
  await lea.gets(({ $$ }) => $$('.programme li').slice(0, 4).map(({ dataset }) => dataset.sale), ['open', 'out', 'before', 'cancelled']);
  await lea.reads('h1', PROFILE.name);
  await inspect(lea, 'venue');
  await lea.press('more-events');
  await lea.counts('.programme li', 22);
  await lea.counts('[data-key=more-events]', 0);
  await lea.press('my-tickets');
  await lea.finds('[data-key=find-email]:focus');
});

test('a server without keys sells to guests too', async (t) => {
  const max = await ProbingBuyer.start(t);
  const own = await Venue.start(t, { flags: mail.flags });
  await max.open(await own.night(HALL, GUESTS));
  await max.hold('A-1');
  await type(max, 'order-email', 'max@example.org');
  await max.book();
  await max.page.goto(await mail.link('max@example.org'));
  await shows(max, 'ready');
});
