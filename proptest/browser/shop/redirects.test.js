// Paying at a bank's site, from Usher's own page. Stripe is faked on both sides, as in payments.test.js.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { newFolder, Program, REPOSITORY } from '../harness/index.js';
import { phone, ProbingBuyer } from '../page/support/buyer.js';
import { Mailbox } from '../page/support/mailbox.js';
import { HALL, OPEN_ROOM, Venue } from '../page/support/venue.js';

const STRIPE = 'https://js.stripe.com';

const stripe = new Program(join(process.env.SHOP_PROJECT, 'stripe-api'), []);
after(() => stripe.interrupt());
const [, api] = await stripe.prints(/serving (\S+)/);
const keyFile = join(newFolder(), 'stripe');
writeFileSync(keyFile, 'sk_test_page', { mode: 0o600 });
const flags = ['--payments', 'stripe', '--stripe-url', api, '--stripe-key-file', keyFile, '--stripe-publishable-key', 'pk_test_page', '--stripe-method', 'iDEAL, bancontact,klarna'];
const venue = await Venue.start({ after }, { flags });

const payments = async () => (await fetch(`${api}/test/payments`)).json();

async function newBuyer(t) {
  const buyer = await ProbingBuyer.start(t, phone(390, 844));
  buyer.faked.push(STRIPE);
  await buyer.page.context().route(`${STRIPE}/**`, (route) => {
    const { pathname } = new URL(route.request().url());
    return route.fulfill({ path: join(REPOSITORY, '.ci/shop/stripe', pathname === '/v3/' ? 'script.js' : pathname) });
  });
  return buyer;
}

/** Returns a buyer who holds A-1. */
async function atTheTill(t, night, rest = '') {
  const buyer = await newBuyer(t);
  await buyer.open(night, rest);
  await buyer.hold('A-1');
  return buyer;
}

async function choose(buyer, name) {
  await buyer.reveal('book');
  await buyer.page.getByRole('radio', { name }).check();
}

/** Returns the payment, as the fake has it. */
async function goToBank(buyer, name) {
  await choose(buyer, name);
  await buyer.press('book');
  await buyer.page.waitForURL(`${STRIPE}/**`);
  return (await payments()).at(-1);
}

/** Answers at the bank, and returns the URL that the bank then opens. */
async function answer({ ID, ReturnURL }, approve) {
  assert.ok((await fetch(`${api}/test/bank/${ID}/${approve}`, { method: 'POST' })).ok);
  return `${ReturnURL}&payment_intent=${ID}&payment_intent_client_secret=${ID}_secret_fake&redirect_status=${approve ? 'succeeded' : 'failed'}`;
}

const parameters = (url) => [...new URL(url).searchParams.keys()];

test('a buyer cancels at one bank, leaves the next with Back, and pays at the third', async (t) => {
  const ada = await atTheTill(t, await venue.night(), '&lang=en&session=secret#secret');
  await choose(ada, 'iDEAL');
  await ada.inspect('pay-methods');
  const first = await goToBank(ada, 'Klarna');
  assert.doesNotMatch(first.ReturnURL, /secret|hold_/);
  await ada.page.goto(await answer(first, false));
  await ada.reaches('held');
  await ada.fits('pay-cancelled');

  await goToBank(ada, 'Bancontact');
  await ada.page.goBack();
  await ada.reaches('paying');
  await ada.seesWithoutScrolling('cancel-payment');
  await ada.fits('pay-back');
  await ada.press('cancel-payment');
  await ada.reaches('held');

  await ada.page.goto(await answer(await goToBank(ada, 'iDEAL'), true));
  await ada.reaches('booked');
  assert.deepEqual(parameters(ada.page.url()), ['event', 'lang']);
  assert.deepEqual((await payments()).filter((p) => p.Hold === first.Hold).map((p) => p.Status), ['canceled', 'canceled', 'succeeded']);
});

test('the bank opens another browser, which is behind the waiting room', async (t) => {
  const night = await venue.night(HALL, { waiting_room: { ...OPEN_ROOM, max_active: 1 } });
  const [ada, other] = [await newBuyer(t), await newBuyer(t)];
  await ada.open(night);
  await ada.passQueue();
  await ada.hold('A-1');
  await other.page.goto(await answer(await goToBank(ada, 'iDEAL'), false));
  await other.sees(other.page.locator('[data-text="payment.back.failed"]'));

  await ada.page.goBack();
  await ada.reaches('held');
  const back = await answer(await goToBank(ada, 'iDEAL'), true);
  await night.has('booked', 'A-1');
  await other.page.goto(back);
  await other.mapIsReady();
  await other.sees(other.page.locator('[data-text="payment.back.paid"]'));
  await other.counts('[data-text="payment.back.mail"]', 0);
  await other.inspect('pay-other-browser');
  assert.deepEqual(parameters(other.page.url()), ['event']);
  await other.press('close');
  await other.seesWithoutScrolling('join');

  await ada.page.goto(back.replace(/&usher_return.*/, ''));
  await ada.reaches('booked');
});

test('a guest who returns as another guest is told of the mail, which opens the tickets', async (t) => {
  const mail = new Mailbox();
  const withKeys = await Venue.start(t, { keys: true, flags: [...flags, ...mail.flags] });
  const ada = await atTheTill(t, await withKeys.night(HALL, { guest_checkout: true, checkout: { email: 'required' } }));
  await ada.page.locator('[data-key=order-email]').fill('ada@example.org');
  await ada.page.goto(await answer(await goToBank(ada, 'Klarna'), false));
  await ada.reaches('held'); // as the same guest, with the address still typed
  const other = await newBuyer(t);
  await other.page.goto(await answer(await goToBank(ada, 'iDEAL'), true));
  await other.sees(other.page.locator('[data-text="payment.back.mail"]'));
  await other.fits('pay-other-guest');
  await other.page.goto(await mail.link('ada@example.org'));
  await other.counts('svg.qr', 1);
  await Promise.all([ada, other].map(({ page }) => page.close())); // before their server stops: the page is still saving itself for offline use
});

test('the bank opens another tab, which shows the booking', async (t) => {
  const ada = await atTheTill(t, await venue.night());
  const back = await answer(await goToBank(ada, 'Klarna'), true);
  const tab = await ada.page.context().newPage();
  await tab.goto(back);
  await tab.locator('usher-checkout[data-phase=booked]:not([data-returned])').waitFor({ state: 'attached' });
});

test('pounds have no iDEAL, and a method that does not load leaves the card', async (t) => {
  const price = { amount: 4000, currency: 'GBP' };
  const ada = await atTheTill(t, await venue.night(HALL, { prices: { Stalls: price, Pit: price } }));
  await ada.readsAll('.ways label', ['Card', 'Klarna']);
  ada.expected.push(/not activated/);
  await ada.page.evaluate('window.stripeHasNotActivated = "klarna"');
  await choose(ada, 'Klarna');
  await ada.reads('.payment .notice:not([hidden])', /Klarna/);
  await choose(ada, 'Card');
  await ada.page.frameLocator('usher-checkout iframe').getByLabel('Card number').fill('4242 4242 4242 4242');
  await ada.book();
});
