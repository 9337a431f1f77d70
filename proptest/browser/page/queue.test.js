// The waiting room, as a buyer sees it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ProbingBuyer, visit, visitShop } from './support/buyer.js';
import { HALL, OPEN_ROOM, upTo, Venue } from './support/venue.js';

const venue = await Venue.start({ after });
const POSITION = '.position strong';

test('from the lobby to the tickets', async (t) => {
  const waiting_room = { ...OPEN_ROOM, max_active: 1, tiers: { gold: '1:1' } };
  const night = await venue.night(HALL, { waiting_room, onsale_at: new Date(Date.now() + 9 * 60_000) });
  const ada = await visit(t, night);

  // The lobby shows its size, a countdown and the commitment.
  await ada.queueIs('none');
  await ada.reads('#event-name', night.id);
  await ada.counts('#queue-tier option', 2);
  assert.equal(await ada.page.isVisible('#basket'), false);
  await ada.press('join');
  await ada.queueIs('lobby');
  const rivals = await Promise.all(upTo(30).map((n) => night.call('POST', '/queue', { holder_id: `rival-${n}` })));
  await ada.reads('.queue-facts', /31 people/);
  await ada.reads('#queue .timer', /^\d:\d\d$/);
  await ada.reads('.proof code', (await night.call('GET', '/room/draw')).commitment);

  // The draw gives a position in a paused line.
  await night.call('PATCH', '/room', { state: 'paused', reason: 'The doors stay shut.' });
  await night.change({ onsale_at: new Date() });
  await ada.queueIs('waiting');
  await ada.reads('.notice.warn', /The doors stay shut\./);
  await ada.reads(POSITION, String((await ada.place(night)).position));
  await ada.set('.proof', { open: true });
  await ada.finds('.proof a');
  await ada.reads('.proof', /31 people/);
  await ada.reads('#polite', /paused/);

  // A buyer who joins again is last, also after a reload.
  for (const key of ['leave', 'leave-now', 'join']) await ada.press(key);
  await ada.reads(POSITION, '31');
  await ada.page.reload();
  await ada.reads(POSITION, '31');

  // The line moves, until the buyer’s session starts.
  const leave = ({ ticket }) => venue.call('DELETE', `/v1/queue/${ticket}`);
  await night.call('PATCH', '/room', { state: 'open' });
  await ada.reads(POSITION, '30');
  await ada.counts('#queue .notice.warn', 0);
  const places = await Promise.all(rivals.map(({ ticket }) => venue.call('GET', `/v1/queue/${ticket}`)));
  await Promise.all(places.filter(({ state }) => state === 'waiting').map(leave));
  await ada.reads(POSITION, '1');
  await ada.reads('.milestone', 'You are next.');
  await ada.until(({ $ }) => $('.queue-bar').value > 0.9);

  await leave(places.find(({ state }) => state === 'admitted'));
  await ada.queueIs('admitted');
  await ada.reads('#queue .countdown', /left to shop/);
  await ada.reads('#queue .timer', /^(10:00|9:\d\d)$/);
  assert.equal((await ada.place(night)).session_started, true);

  // The booking ends the turn.
  await ada.hold('A-1');
  await ada.book();
  await ada.queueIs('left');
  await ada.reads('#queue', /You have your tickets/);
  const { in_shop, admitted, waiting } = await night.call('GET', '/room');
  assert.deepEqual([in_shop, admitted, waiting], [0, 0, 0]);
  await night.has('booked', 'A-1');
});

test('an invitation comes from the URL, and a missing, wrong or used one is explained', async (t) => {
  const night = await venue.night(HALL, { waiting_room: { ...OPEN_ROOM, invited_only: true } });
  await night.call('POST', '/room/invitations?allow_guessable=true', [{ code: 'ADA-2030' }, { code: 'BOB-2030' }]);
  await night.call('POST', '/queue', { holder_id: 'bob', invitation: 'BOB-2030' });
  const ada = await ProbingBuyer.start(t);
  const field = ada.page.locator('#queue-invitation');
  await ada.open(night, '#invitation=ada%202030');
  assert.equal(await field.inputValue(), 'ada 2030');
  for (const [code, message] of Object.entries({
    '': /^This queue is by invitation only/,
    'ADA-2031': /^This invitation code is not valid/,
    'bob 2030': /^Someone else has already used this invitation/,
  })) {
    await field.fill(code);
    await ada.press('join');
    await ada.reads('#queue .notice.warn', message);
  }
  await field.fill('ada 2030');
  await ada.passQueue();
});

test('an admitted buyer is redirected to the shop, with the admission in the URL', async (t) => {
  const back = `${venue.shop}/back`;
  const night = await venue.night(HALL, { waiting_room: { ...OPEN_ROOM, return_urls: [back] } });
  const ada = await ProbingBuyer.start(t);
  await ada.open(night, `&return_url=${encodeURIComponent(`${back}?cart=2`)}`);
  await ada.press('join');
  await ada.page.waitForURL(({ href }) => href.startsWith(back));
  const { cart, usher_token, usher_ticket } = Object.fromEntries(new URL(ada.page.url()).searchParams);
  const { ticket, session_started } = await venue.call('POST', '/v1/admissions', { event_id: night.id, admission_token: usher_token, start: true });
  assert.deepEqual([cart, ticket, session_started], ['2', usher_ticket, true]);
});

test('a queue alone loads no chart, and leads to the night of a series that the buyer wants', async (t) => {
  const tour = { series: 'tour', waiting_room: OPEN_ROOM };
  const [first, second] = [await venue.night(HALL, tour), await venue.night(HALL, tour)];
  const ada = await visitShop(t, first, ['queue']);
  await ada.counts('.nights input', 2);
  await ada.page.locator('.nights input').first().uncheck();
  await ada.passQueue();
  await ada.gets(({ $ }) => [$('usher-queue').event, $('usher-queue').dataset.queue], [second.id, 'admitted']);
  const [{ event_id, admission_token }] = await ada.heard('admit');
  assert.equal(event_id, second.id);
  assert.ok(admission_token.length > 20);
  assert.doesNotMatch(await ada.run(() => performance.getEntriesByType('resource').map(({ name }) => name).join()), /charts|seats/);
});
