// The order page of a stay and of a journey: one pass for each place, with its dates.
import { after, test } from 'node:test';
import { buyerToken } from '../../../transport/web/backend/token.js';
import { phone, ProbingBuyer } from './support/buyer.js';
import { Mailbox } from './support/mailbox.js';
import { HALL, Venue } from './support/venue.js';

const mail = new Mailbox();
const venue = await Venue.start({ after }, { keys: true, flags: mail.flags });

/** Puts the events of a series on sale, and returns their ids. @param {string} series @param {object[]} each  the settings of each event */
async function createSeries(series, each) {
  const ids = [];
  for (const settings of each) ids.push((await venue.night(HALL, { venue_id: series, series, mail_to: 'everyone', ...settings })).id);
  return ids;
}

/** Sells a span, opens the link in its mail, and returns the booking's path. @param {ProbingBuyer} buyer @param {string} name @param {object} claim */
async function sellAndOpen(buyer, name, claim) {
  const { hold_id } = await venue.call('POST', '/v1/reservations', { holder_id: name, ...claim });
  const { booking_id } = await venue.call('POST', '/v1/bookings', { hold_id, email: `${name}@example.org`, payment: { method: 'sandbox' } });
  await buyer.page.goto(await mail.link(`${name}@example.org`));
  return `/v1/bookings/${booking_id}`;
}

test('a stay has one pass, which shows only the dates and rooms that it has', async (t) => {
  const ada = await ProbingBuyer.start(t, phone(390, 780));
  const nights = await createSeries('inn', [1, 2, 3, 4, 5, 6, 7].map((day) => ({ name: 'Seaside Inn', event_date: `2041-05-0${day}`, show_time: '15:00' })));
  const booking = await sellAndOpen(ada, 'ada', { event_id: nights[2], through: nights[5], seat_ids: ['A-1'] });
  await ada.reads('.ticket-head', /^Seaside Inn\s*Fri\D+3\D+Mon\D+6\D+2041$/);
  await ada.counts('svg.qr', 1);
  await ada.counts('details[open]', 0);
  await ada.fits('stay');

  await venue.call('POST', `${booking}/move`, { event_id: nights[0], through: nights[4], payment: { method: 'sandbox' } });
  await ada.page.reload();
  await ada.reads('.ticket-head', /^Seaside Inn\s*Wed\D+1\D+Sun\D+5\D+2041$/);
  await ada.counts('svg.qr', 1);
  await ada.counts('[data-night]', 5);

  const { tickets } = await venue.call('GET', booking);
  const last = tickets.find(({ event_id }) => event_id === nights[4]);
  await venue.call('POST', `${booking}/move`, { seats: { [last.ticket_id]: 'A-2' } });
  await venue.call('POST', `${booking}/cancel`, { event_ids: [nights[1]] });
  await ada.page.reload();
  await ada.reads('.ticket-head', /Wed\D+1 May 2041.*seat 1\nFri\D+3\D+Sat\D+4 May 2041.*seat 1\nSun.*seat 2$/i);
  await ada.counts('svg.qr', 1);
  await ada.press(`dates-${booking.split('/').at(-1)}`);
  await ada.counts('details[open] [data-night]', 4);
  await ada.fits('stay-changed');
  await ada.screenshot('stay-changed-whole', { fullPage: true });
});

test('a journey has a pass for each place, with its times', async (t) => {
  const bo = await ProbingBuyer.start(t);
  const stops = [['Kyiv–Zhytomyr', '08:00'], ['Zhytomyr–Rivne', '09:45'], ['Rivne–Lviv', '11:30']];
  const legs = await createSeries('bus', stops.map(([name, show_time]) => ({ name, show_time, event_date: '2041-05-03' })));
  const booking = await sellAndOpen(bo, 'bo', { event_id: legs[0], through: legs[2], areas: [{ area_id: 'pit', quantity: 2 }] });
  await bo.readsAll('.ticket h3', ['Kyiv–Zhytomyr … Rivne–Lviv', 'Kyiv–Zhytomyr … Rivne–Lviv']);
  await bo.reads('.ticket-head p', /2041, 08:00\D+11:30/);
  await bo.readsAll('.ticket-place', ['Pit', 'Pit']);
  await bo.counts('svg.qr', 2);
  await bo.inspect('journey');

  await venue.call('POST', `${booking}/cancel`, {});
  await bo.page.reload();
  await bo.reads('.wallet .hint', /cancelled/);
  await bo.counts('.wallet', 1);
});

test('“My tickets” at any night of a stay has its pass', async (t) => {
  const cy = await ProbingBuyer.start(t, phone(390, 780));
  const nights = await createSeries('hut', [1, 2, 3].map((day) => ({ name: 'Hut', event_date: `2041-06-0${day}` })));
  const { hold_id } = await venue.call('POST', '/v1/reservations', { holder_id: 'cy', event_id: nights[0], through: nights[2], seat_ids: ['A-1'] });
  await venue.call('POST', '/v1/bookings', { hold_id, payment: { method: 'sandbox' } });
  const token = await buyerToken(await venue.server.createKey('shop', { venues: ['hut'] }), { holder_id: 'cy', venues: ['hut'] });
  await cy.page.goto(venue.shop);
  await cy.page.evaluate((attributes) => {
    const element = document.createElement('usher-tickets');
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    document.querySelector('main').append(element);
  }, { server: venue.server.base, event: nights[1], token });
  await cy.page.locator('.ticket-head').filter({ hasText: /Sat\D+1\D+Mon\D+3\D+2041/ }).waitFor();
  await cy.counts('svg.qr', 1);
});
