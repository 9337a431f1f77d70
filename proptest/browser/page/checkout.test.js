// What the checkout shows of claims, payments and changes of the event. transport/web/test has all cases of its logic.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { newFolder, startSite } from '../harness/index.js';
import { visit } from './support/buyer.js';
import { eur, HALL, Venue } from './support/venue.js';

/** The only payment of a fake Stripe. Unlike one of the sandbox, it cannot be voided, and stays undecided until the test changes it. */
const intent = { id: 'pi_late', status: 'processing', amount: 8000, currency: 'eur' };
const stripe = await startSite({ after }, ({ url }, response) => response.end(JSON.stringify(url.startsWith('/v1/payment_intents') ? intent : { data: [] })));
const keyFile = join(newFolder(), 'stripe');
writeFileSync(keyFile, 'sk_test_page', { mode: 0o600 });
const flags = ['--payments', 'sandbox,stripe', '--stripe-url', stripe, '--stripe-key-file', keyFile, '--payment-grace', '0'];
const venue = await Venue.start({ after }, { flags });
const NOTICE = '#basket .notice';

test('the last standing places are counted, held and booked', async (t) => {
  const night = await venue.night();
  const ada = await visit(t, night);
  const more = '.areas [aria-label^="One place more"]';
  await ada.press('list');
  await ada.reads('.areas small', '5 left');
  await venue.call('POST', '/v1/reservations', { event_id: night.id, holder_id: 'rival', areas: [{ area_id: 'pit', quantity: 2 }] });
  await ada.reads('.areas small', '3 left');
  for (const places of ['1', '2', '3']) {
    await ada.page.click(more);
    await ada.reads('.areas output', places);
  }
  await ada.finds(`${more}:disabled`);
  await ada.hold();
  await ada.reads('#basket-title', 'Held for you: 3 places');
  await ada.reads('.total strong', '€60.00');
  await ada.reads('.areas small', 'sold out');
  await ada.book();
  await ada.reads('.confirmation', /3 places/);
});

test('the best seats are neighbours, and a seat that replaces a taken one is named', async (t) => {
  const night = await venue.night(HALL, { strategy: 'skip_locked' });
  const ada = await visit(t, night);
  await ada.holdBest();
  const numbers = (await ada.hears('hold')).seat_ids.map((id) => Number(id.at(-1)));
  assert.deepEqual(numbers, [numbers[0], numbers[0] + 1]);
  await ada.press('release');
  await ada.reaches('choosing');
  await ada.map.matches(night);

  await ada.duringClaim(() => night.hold(['A-1']));
  await ada.hold('A-1');
  await ada.reads('.instead', /^You got .*ow A: [2-8] instead of .*ow A: 1\.$/);
});

test('after a decline the same seats are offered, and a slow payment outlasts a reload until it is stopped', async (t) => {
  const night = await venue.night();
  const ada = await visit(t, night);
  await ada.hold('A-1', 'A-2');
  await ada.page.selectOption('#payment', 'decline');
  await ada.press('book');
  await ada.reaches('choosing');
  await ada.reads(NOTICE, /The payment was declined/);
  await night.has('available', 'A-1', 'A-2');
  await ada.map.matches(night);

  await ada.press('again');
  await ada.hold();
  await ada.run(({ $ }) => $('usher-checkout').book({ method: 'sandbox', outcome: 'pending', delay_ms: 60_000 }));
  await ada.reads(NOTICE, /has not been confirmed yet/);
  await ada.reads('.timer', /^\d+:[0-5]\d$/);
  await ada.page.reload();
  await ada.reaches('paying');
  await night.has('held', 'A-1', 'A-2');
  await ada.press('release');
  await ada.reaches('choosing');
  await ada.reads(NOTICE, /you have paid nothing/);
  await night.has('available', 'A-1', 'A-2');
});

test('a payment that succeeds after its hold has expired is booked', async (t) => {
  const night = await venue.night(HALL, { hold_seconds: 5 }); // for one round trip, from the hold to its payment
  const ada = await visit(t, night);
  await ada.map.choose('A-1', 'A-2');
  await ada.run(async ({ $ }) => {
    await $('usher-checkout').hold();
    await $('usher-checkout').book({ method: 'stripe', confirmation_token: 'ctoken_late' });
  });
  await ada.reaches('late');
  await ada.reads(NOTICE, /checking the payment/);
  await night.has('available', 'A-1', 'A-2');
  intent.status = 'succeeded';
  await ada.reaches('booked');
  await ada.reads(NOTICE, /came late/);
  await ada.counts('svg.qr', 2);
  await ada.reads('.total strong', '€80.00');
  await night.has('booked', 'A-1', 'A-2');
});

test('one seat of a booking is cancelled by keyboard, and then the rest', async (t) => {
  const night = await venue.night();
  const ada = await visit(t, night);
  await ada.hold('A-1', 'A-2');
  await ada.book();
  await ada.press('cancel');
  await ada.finds('.return-form input:focus');
  await ada.keys('Space');
  await ada.reads('[data-key=cancel-now]', 'Cancel one seat, €40.00 back');
  await ada.keys('Enter');
  await ada.reads(NOTICE, /€40\.00/);
  await ada.counts('.chosen li', 1);
  await night.has('available', 'A-1');
  await night.has('booked', 'A-2');
  await ada.press('cancel');
  await ada.press('cancel-now'); // the only seat left need not be chosen
  await ada.reaches('choosing');
  await night.has('available', 'A-2');
});

test('a whole table keeps its price through a decline, new prices and a new date, until the event is cancelled', async (t) => {
  const chart = 'section,row,seats,category,whole table\nFloor,T,1-3,Table,yes\nFloor,A,1-2,Chair,\n';
  const fees = { service: { per: 'booking', percent: 5 } };
  const night = await venue.night({ chart, prices: { Table: eur(40), Chair: eur(20) } }, { fees, keep_after_decline: true });
  const ada = await visit(t, night);
  await ada.map.choose('Floor-T-2');
  await ada.reads('#basket', /Your choice: 3 seats.*40\.00.*service.*126\.00/);
  await ada.hold();
  await ada.page.selectOption('#payment', 'decline');
  await ada.press('book');
  await ada.reads(NOTICE, /still held/);
  await ada.reaches('held');

  await night.change({ event_date: '2040-06-01', prices: { Table: eur(99) } });
  await ada.reads('#event-when', /moved from/);
  await ada.reads(NOTICE, /Prices have changed/);
  await ada.reads('#legend', /103\.95/);
  await ada.reads('#basket', /40\.00.*service.*126\.00/);
  await ada.reads('[data-key=book]', /126\.00/);

  await night.call('POST', '/cancel', { reason: 'The singer is ill' });
  await ada.reads('#basket-title', 'This event is cancelled');
  await ada.reads('#basket', /The singer is ill\./);
  await ada.reads('#event-when', /cancelled/);
  await ada.reads('#banner', 'This event is cancelled');
  await ada.until(({ $ }) => ['#heat', '#status', '#legend'].every((part) => !$(part).checkVisibility()));
});
