// Buyers with tokens that a shop has signed, at a server that has keys.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { buyerToken } from '../../../transport/web/backend/token.js';
import { DESKTOP, newCertificate, startSite } from '../harness/index.js';
import { ProbingBuyer, visitShop } from './support/buyer.js';
import { Venue } from './support/venue.js';

const venue = await Venue.start({ after }, { keys: true });
const key = await venue.server.createKey('shop', { venues: ['venue'] });
const tokenOf = (holder_id, seconds = 3600, signer = key) => buyerToken(signer, { holder_id, seconds, venues: ['venue'] });
const REJECTED = /status of 401|^usher: (unauthenticated|.*token)/;
const TITLE = '#basket-title';

test('a token is set, renewed, replaced and removed, by attribute and by property', async (t) => {
  const past = t.mock.method(Date, 'now', () => Date.UTC(2020, 0));
  const expired = { ada: tokenOf('ada'), eve: tokenOf('eve') };
  past.mock.restore();
  const buyer = await visitShop(t, await venue.night());
  buyer.expected.push(REJECTED);
  const logIn = (token) => buyer.run(({ $ }, value) => $('usher-seat-map').setAttribute('token', value), token);
  await buyer.reads(TITLE, 'Sign in to buy tickets');
  await logIn(expired.ada);
  await buyer.reads(TITLE, 'Your visit has timed out');
  await logIn(tokenOf('ada'));
  await buyer.reads(TITLE, 'Choose your seats');
  await buyer.mapIsReady();
  await buyer.hold('A-1');

  await buyer.run(({ map, kept }) => void (kept.map = map));
  await logIn(tokenOf('ada', 7200));
  const { holder_id, booking_id } = await buyer.book();
  assert.equal(holder_id, 'ada');
  assert.ok(await buyer.run(({ map, kept }) => map === kept.map), 'a renewed token has restarted the map');

  await logIn(tokenOf('bob'));
  await buyer.reads(TITLE, 'Choose your seats');
  await buyer.counts('.tickets', 0);
  assert.doesNotMatch(await buyer.run(() => JSON.stringify(localStorage)), new RegExp(booking_id));

  await buyer.set('usher-seat-map', { token: null });
  await buyer.reads(TITLE, 'Sign in to buy tickets');
  await buyer.set('usher-seat-map', { token: tokenOf('bob') });
  await buyer.reads(TITLE, 'Choose your seats');
  await logIn(expired.eve);
  await buyer.reads(TITLE, 'Your visit has timed out');
});

test('a token function that returns another user', async (t) => {
  const night = await venue.night();
  await night.book(await night.hold(['A-4'], 'rita'));
  const buyer = await visitShop(t, night, ['seat-map', 'checkout', 'tickets']);
  buyer.expected.push(REJECTED);
  const logIn = (token) => buyer.run(({ kept }, value) => (kept.token = value), token);
  const replaceFunction = async (token) => {
    await logIn(token);
    await buyer.run(({ $, kept }) => void ($('usher-seat-map').token = () => kept.token));
  };
  await replaceFunction('Unauthorized');
  await buyer.finds('usher-checkout [data-key=sign-in]');
  await buyer.reads(TITLE, 'Sign in to buy tickets');
  await replaceFunction(tokenOf('rita'));
  await buyer.finds('usher-tickets[data-count="1"]');
  await replaceFunction(tokenOf('sam'));
  await buyer.finds('usher-tickets[data-state=none]');
  await buyer.mapIsReady();
  await buyer.hold('A-1');

  await logIn(tokenOf('rita')); // the function stays, so only the attempt to pay shows the change
  await buyer.press('book');
  await buyer.finds('usher-tickets[data-count="1"]');
  await buyer.reaches('choosing');
  await logIn(tokenOf('sam'));
  await buyer.run(({ $ }) => $('usher-checkout').refreshToken());
  await buyer.book();
  assert.deepEqual((await buyer.heard('book')).map((booking) => booking.holder_id), ['sam']);
});

test('Usher’s own page sells only with a token, and offers nothing that the server would refuse', async (t) => {
  const night = await venue.night();
  const signer = await venue.server.createKey('shop', { name: 'revoked', venues: ['venue'] });
  const bob = await ProbingBuyer.start(t);
  bob.expected.push(REJECTED);
  await bob.open(night);
  await bob.reads(TITLE, 'Sign in to buy tickets');
  await bob.counts('[data-key=best]', 0);

  await bob.open(night, `&lang=en#token=${tokenOf('bob', 3600, signer)}`); // a new fragment alone would load no page
  assert.equal(await bob.run(() => location.hash), '');
  await bob.hold('A-1');
  await bob.book();
  assert.doesNotMatch(await bob.page.textContent('#basket'), /Cancel/);
  await bob.press('more');
  await bob.hold('A-2');
  await venue.call('DELETE', `/v1/keys/${signer.key_id}`);
  await bob.reads('.notice', /Your seats stay yours/);
  await bob.counts('#basket .actions button', 0);
});

test('over HTTPS, the client alone sells on a page of another origin, and Usher’s own page sells too', async (t) => {
  const ada = await ProbingBuyer.start(t, { ...DESKTOP, ignoreHTTPSErrors: true });
  const shop = await startSite(t, (_, response) => response.end('<!doctype html><title>Shop</title>'));
  const secure = await Venue.start(t, { keys: true, flags: ['--allowed-origin', shop] });
  const { server } = secure;
  const night = await secure.night();
  const token = tokenOf('ada', 3600, await server.createKey('shop', { venues: ['venue'] }));
  // Only the browser accepts the certificate, so HTTPS begins once the event is set up.
  const tls = newCertificate();
  await server.kill();
  server.flags.push('--tls-cert', tls.cert, '--tls-key', tls.key);
  server.base = server.base.replace('http:', 'https:');
  await server.run();

  await ada.page.goto(shop);
  await ada.run(async ({ kept }, [base, event_id, signed]) => {
    const { Usher } = await import(`${base}/usher.js`);
    const usher = new Usher({ base, token: async () => signed });
    usher.live().watchEvent(event_id, { onSnapshot: ({ map }) => (kept.free = map.counts().available) });
    kept.buy = async () => {
      const { hold_id } = await usher.reserve({ event_id, seat_ids: ['A-1'] });
      usher.live().watchHold(hold_id, async ({ status }) => {
        if (status === 'held') kept.booking = await usher.book({ hold_id, payment: { method: 'sandbox' } });
      });
    };
  }, [server.base, night.id, token]);
  await ada.gets(({ kept }) => kept.free, 8);
  await ada.run(({ kept }) => kept.buy());
  await ada.gets(({ kept }) => kept.booking?.holder_id, 'ada');

  await ada.open(night, `#token=${token}`);
  await ada.hold('A-2');
  await ada.book();
});
