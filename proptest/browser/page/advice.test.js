// What a waiting room tells buyers: when to be there, what tickets cost, and what a turn gives them.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { phone, visit } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { eur, HALL, OPEN_ROOM, Venue } from './support/venue.js';

const DEVICES = { phone: phone(390, 780), laptop: { viewport: { width: 1366, height: 768 } } };
const mail = new Mailbox();
const venue = await Venue.start({ after }, { keys: true, flags: mail.flags });
const sale = (settings) => venue.night(HALL, { name: 'Hamlet', guest_checkout: true, ...settings });
const soon = () => new Date(Date.now() + 9 * 60_000);

for (const [name, device] of Object.entries(DEVICES)) {
  test(`on a ${name}, the lobby has its advice and the request button in sight, and counts the early birds`, async (t) => {
    const onsale_at = soon();
    const earlyBird = { ticket_types: { early: { Stalls: eur(30), Pit: eur(15) } }, ticket_type_info: { early: { display_name: 'Early bird', preselect: true, tickets: 2 } } };
    const night = await sale({ onsale_at, waiting_room: OPEN_ROOM, ...earlyBird });
    await night.call('PATCH', '/room', { message: 'Welcome! A second date will be announced on Friday, and goes on sale a week later.' });
    const ada = await visit(t, night, { ...device, timezoneId: 'UTC' });
    await ada.press('join');
    const time = onsale_at.toISOString().slice(11, 16).replace(/^0/, '');
    await ada.sees(ada.page.locator('.turn-advice'), new RegExp(`^Be here by .*${time}\\. When it is your turn, you have 2 minutes`));
    await ada.reads('.stock tr', 'StallsEarly bird: €30.00 for the first 2, then €40.008 left');
    await ada.reads('.stock .hint', /categories share/);
    await ada.reads('#legend', /Early bird.*only 2 in total/);
    await ada.sees(ada.page.locator('[data-key=request-open]'));
    assert.doesNotMatch(await ada.page.textContent('#queue'), /close the page|We write/);
    await ada.inspect(`lobby-${name}`);
    await ada.reveal('leave');
    await ada.fits(`lobby-${name}-details`);
  });

  test(`on a ${name}, a guarantee is explained in line and at the turn`, async (t) => {
    const night = await sale({ limits: { per_holder: 10 }, waiting_room: { ...OPEN_ROOM, guarantee: true } });
    const first = await night.call('POST', '/queue', { holder_id: 'first' });
    const ada = await visit(t, night, device);
    await ada.press('join');
    await ada.reads('.queue-facts', /kept for earlier buyers\. The queue moves when they finish, if any are left/);
    await ada.reads('.terms', /tickets are kept for you\. We promise their number, not which seats/);
    await venue.call('DELETE', `/v1/queue/${first.ticket}`);
    await ada.sees(ada.page.locator('.guarantee'), /^10 tickets are kept for you/);
    await ada.fits(`guarantee-${name}`);
  });
}

test('a queue that keeps the order of arrival promises no draw', async (t) => {
  const ada = await visit(t, await sale({ onsale_at: soon(), waiting_room: { ...OPEN_ROOM, lobby: false } }));
  await ada.reads('#queue', /until sales open.*one after the other/);
  assert.doesNotMatch(await ada.page.textContent('#queue'), /lobby|by lot|same chance/);
});

test('a confirmed address is mailed at a long turn, also for a place from before the confirmation', async (t) => {
  const ballot = { onsale_at: soon(), waiting_room: { ...OPEN_ROOM, first_use_seconds: 900 } };
  const earlier = await sale(ballot);
  const later = await sale({ ...ballot, confirm_email: true });
  const ada = await visit(t, earlier);
  ada.expected.push(/status of 403/);
  await ada.press('join');
  await ada.reads('.turn-advice', /15 minutes to choose and hold your seats\.$/);

  await ada.open(later);
  await ada.press('join');
  await ada.page.fill('[data-key=confirm-email]', 'ada@example.org');
  await ada.press('send-code');
  await ada.page.fill('[data-key=confirm-code]', await mail.code('ada@example.org'));
  await ada.reads('.turn-advice', /We write to you/);
  await ada.open(earlier);
  await ada.reads('.turn-advice', /We write to you/);
  assert.equal((await earlier.call('GET', '/room')).in_lobby, 1);

  await earlier.change({ mail_to: 'nobody' });
  await ada.reads('.turn-advice', /your seats\.$/);
  await earlier.change({ mail_to: 'guests' });
  await ada.page.goto('about:blank');
  for (const night of [earlier, later]) {
    await night.change({ onsale_at: new Date() });
    assert.equal(new URL(await mail.link('ada@example.org', 'offer')).searchParams.get('event'), night.id);
  }
});

test('the page offers no more than a tour’s limit, and explains it', async (t) => {
  const tour = { series: 'tour', waiting_room: { ...OPEN_ROOM, per_holder: 3 } };
  const friday = await sale(tour);
  const saturday = await sale(tour);
  const ada = await visit(t, friday);
  ada.expected.push(/status of 409/);
  await ada.reads('.terms', 'The ticket limit per person is 3 for all dates together.');
  await ada.passQueue();
  await ada.reads('#basket', /up to 3 seats/);
  await ada.hold('A-1', 'A-2');
  await ada.open(saturday);
  await ada.queueIs('admitted');
  await ada.map.choose('A-1', 'A-2');
  await ada.press('hold');
  await ada.reads('#basket .notice.warn', 'One person may have 3 for all dates together, and you have 2 already.');
});
