// The smoke test that every change runs: one visit to Usher's own page, for a stadium.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProbingBuyer } from './support/buyer.js';
import { STADIUM, Venue } from './support/venue.js';

test('a buyer holds, books, loses and releases seats, and the map equals the server’s', async (t) => {
  const ada = await ProbingBuyer.start(t);
  const venue = await Venue.start(t);
  const night = await venue.night(STADIUM, { name: 'The Derby' });
  const { page, map } = ada;

  // The page shows the whole house.
  await page.goto(venue.server.base);
  await ada.mapIsReady();
  await ada.reads('h1', /The Derby/);
  await ada.reads('.count.is-available b', '39,616');
  await map.isStill();
  const ink = await ada.run(({ $$, pixelsOf, map: { look } }) =>
    $$('.sheet canvas').reduce((sum, tile) => sum + pixelsOf(tile).filter((c) => c !== look.theme.ground).length, 0));
  assert.ok(ink > 10_000, `only ${ink} pixels are drawn`);

  // A hold counts down.
  await ada.hold('west-1-5-3', 'west-1-5-4');
  await ada.reads('.timer', /^[0-7]:[0-5]\d$/);
  await ada.until(({ $ }, before) => $('.timer').textContent !== before, await page.textContent('.timer'));
  await night.has('held', 'west-1-5-3', 'west-1-5-4');

  // The websocket brings the claims of others.
  await page.route(/\/seats/, (route) => route.abort()); // so that no poll does
  await night.hold(['west-2-1-1', 'west-2-1-2']);
  await map.matches(night);
  await page.unrouteAll();

  // Book works although the basket is rebuilt during the click.
  const { hold_id, fencing_token } = await ada.hears('hold');
  await page.hover('[data-key=book]');
  await page.mouse.down();
  await venue.call('POST', `/v1/reservations/${hold_id}/extend`, { fencing_token, ttl_seconds: 3000 });
  await ada.reads('.timer', /^(50:00|49:\d\d)$/);
  await page.mouse.up();
  await ada.reaches('booked');
  await ada.reads('.reference code', /^\w{5}-\w{5}$/);
  await night.has('booked', 'west-1-5-3', 'west-1-5-4');
  await ada.press('more');
  await ada.reaches('choosing');

  // A seat that another buyer gets first is shown, and others are offered.
  await map.choose('west-1-7-3', 'west-1-7-4');
  await ada.duringClaim(() => night.hold(['west-1-7-4']));
  await ada.press('hold');
  await ada.counts('.lost li', 1);
  await ada.reaches('choosing');
  await map.marks('lost', ['west-1-7-4']);
  await ada.reads('.notice.warn', /\w/);
  await night.has('available', 'west-1-7-3'); // a claim gets all its seats or none
  await ada.press('offer-0');
  await ada.counts('.chosen li', 2);

  // A hold survives a reload, and is released.
  await ada.hold();
  const { seat_ids } = await ada.hears('hold');
  await page.reload();
  await ada.mapIsReady();
  await ada.reaches('held');
  await map.marks('mine', seat_ids);
  await ada.press('release');
  await ada.reaches('choosing');
  await night.has('available', ...seat_ids);
  await map.matches(night);

  // A warning in the console would fail a test.
  ada.expected.push(/^provoked/);
  await ada.run(() => console.warn('provoked'));
  assert.ok(ada.complaints.some((text) => text.startsWith('provoked')));
});
