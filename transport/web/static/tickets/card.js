/** One ticket, as it is shown and printed. */
import { svg } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { venueFacts, venueLogo } from '../elements/venue.js';
import { fateWords } from '../event/settings.js';

/** @typedef {import('../elements/visit.js').Visit} Visit @typedef {Partial<import('../usher.js').Ticket>} Placed  a ticket, or one that was given back */

/** Returns the names that buyers know. Until the chart is there, they are those on the ticket. @param {Visit} visit @param {Placed} ticket */
export function namesOf({ chart, savedNames }, { ticket_id, seat_id, area_id, section = '', row, number, category }) {
  const i = seat_id ? chart?.indexOf(seat_id) ?? -1 : -1;
  const names = { i, section, row, number, kind: undefined, flags: 0, category: chart?.categories.find((c) => c.name === category)?.label ?? category, area: area_id && (chart?.areas.find((a) => a.id === area_id)?.label ?? area_id) };
  if (i < 0) return /** @type {typeof names} */ (savedNames?.[ticket_id] ?? names);
  const { name, kind } = chart.rows[chart.row[i]];
  return { ...names, section: chart.sections[chart.section[i]].label, row: name, number: chart.numbers[i], kind, flags: chart.flags[i] };
}

/** Returns a ticket's seat or area in one line. @param {Visit} visit @param {Placed} ticket */
export function whereIs(visit, ticket) {
  const names = namesOf(visit, ticket);
  if (names.i >= 0) return visit.words.shortPlace(visit.chart, names.i);
  return names.area || (names.number ? visit.words.seat(names) : ticket.seat_id);
}

/** Returns the section, row and seat, or the area, each under the word for it. @param {Visit['words']} words @param {ReturnType<typeof namesOf>} names @param {string} [through] */
function cells(words, { area, section, row, kind, number }, through) {
  const big = (name) => h('b', { dir: 'auto' }, name);
  const cell = (key, values) => h('p', {}, ...words.marked(key, values, big));
  if (area) return [h('p', {}, !through && words.text('area.title'), big(area))]; // the area of a span is a type of room, or a class
  return [
    section && (words.sectionName(section) === section ? h('p', {}, big(section)) : cell('seat.section', { section })),
    words.rowName({ name: row, kind }) === row ? h('p', {}, big(row)) : cell(`seat.${kind ?? 'row'}`, { row }),
    kind !== 'booth' && cell('seat.number', { number }),
  ];
}

/** @param {import('./wallet.js').Wallet} wallet @param {import('../usher.js').Booking} booking @param {import('./wallet.js').Card} ticket */
export function card(wallet, booking, ticket) {
  const { visit, visit: { words, event, venue } } = wallet;
  const names = namesOf(visit, ticket);
  const name = ticket.name || booking.buyer_name;
  const replaced = wallet.replaced.get(ticket.ticket_id);
  const used = ticket.checked_in_at && new Date(ticket.checked_in_at).toLocaleTimeString([words.lang, 'en'], { timeStyle: 'short' });
  const [title, when] = ticket.heading ?? [event.name, words.facts([words.when(event), fateWords(words, event)])];
  return h('li.ticket', { 'data-ticket': ticket.ticket_id },
    h('div.ticket-head', {}, h('h3', {}, h('bdi', {}, title || venue?.name || event.event_id)), h('p', {}, when)),
    h('div.ticket-place', {}, ...cells(words, names, ticket.through)),
    h('div.ticket-facts', {},
      name && h('strong', { dir: 'auto' }, name),
      h('p', {}, words.facts([names.category, words.name('type', ticket.ticket_type), words.money(ticket.price), ...words.flags(names.flags)])),
      ticket.tax?.rates && h('p', {}, words.facts(words.taxes(ticket.tax.rates, ticket.price))),
      used && h('p.badge.good', {}, words.text('tickets.checked_in', { time: used })),
      replaced && !used && h('p.notice.warn', {}, words.text(`tickets.${replaced}`))),
    h('div.ticket-stub', {},
      code(wallet, ticket),
      booking.code && h('p', {}, ...words.marked('booking.reference', { id: booking.code }, (id) => h('code', { dir: 'ltr', translate: false }, id))),
      h('small', { dir: 'ltr', translate: false }, ticket.ticket_id)),
    venueFacts(words, venue, venueLogo(visit.usher, venue)));
}

/** @param {import('./wallet.js').Wallet} wallet @param {import('./wallet.js').Card} ticket */
function code({ visit, codes, admits }, ticket) {
  const { words } = visit;
  if (!admits(ticket)) return h('p.qr.void', {}, words.text('error.ticket_ended'));
  const found = codes.of(ticket.ticket_id);
  if (typeof found === 'string') return h('p.qr', {}, found === 'failed' && words.text('tickets.no_code'));
  const square = `0 0 ${found.side} ${found.side}`;
  // The white is part of the picture, so that it survives forced colours and the automatic dark themes of phones.
  const picture = svg('svg', { class: 'qr', viewBox: square, role: 'img', 'aria-label': words.text('tickets.code', { seat: whereIs(visit, ticket) }) },
    svg('rect', { width: '100%', height: '100%', fill: '#fff' }), svg('path', { d: found.path }));
  picture.style.setProperty('--_modules', `${found.side}px`);
  return picture;
}
