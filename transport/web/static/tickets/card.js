/** One ticket, as it is shown and printed. */
import { svg } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { fateWords } from '../event/settings.js';

/** @typedef {import('../elements/visit.js').Visit} Visit @typedef {Partial<import('../usher.js').Ticket>} Placed  a ticket, or one that was given back */

/** Returns the names that buyers know. Until the chart is there, they are those on the ticket. @param {Visit} visit @param {Placed} ticket */
function namesOf({ chart }, { seat_id, area_id, section = '', row, number, category }) {
  const i = seat_id ? chart?.indexOf(seat_id) ?? -1 : -1;
  const names = { section, row, number, table: false, flags: 0, category: chart?.categories.find((c) => c.name === category)?.label ?? category, area: area_id && (chart?.areas.find((a) => a.id === area_id)?.label ?? area_id) };
  if (i < 0) return names;
  const { name, table } = chart.rows[chart.row[i]];
  return { ...names, section: chart.sections[chart.section[i]].label, row: name, number: chart.numbers[i], table, flags: chart.flags[i] };
}

/** Returns a ticket's seat or area in one line. @param {Visit} visit @param {Placed} ticket */
export function whereIs(visit, ticket) {
  const names = namesOf(visit, ticket);
  const { words } = visit;
  if (names.area || !names.number) return names.area || ticket.seat_id;
  return names.section && !names.table ? words.text('seat.short', { section: names.section, row: names.row, number: names.number }) : words.seat(names);
}

/** @param {import('./wallet.js').Wallet} wallet @param {import('../usher.js').Booking} booking @param {import('../usher.js').Ticket} ticket */
export function card(wallet, booking, ticket) {
  const { visit, visit: { words, event } } = wallet;
  const { area, section, row, number, table, category, flags } = namesOf(visit, ticket);
  const cell = (key, values) => h('p', {}, ...words.marked(key, values, (value) => h('b', { dir: 'auto' }, value)));
  const cells = area ? [h('p', {}, words.text('area.title'), h('b', { dir: 'auto' }, area))] : [section && cell('seat.section', { section }), cell(table ? 'seat.table' : 'seat.row', { row }), cell('seat.number', { number })];
  const name = ticket.name || booking.buyer_name;
  const replaced = wallet.replaced.get(ticket.ticket_id);
  const used = ticket.checked_in_at && new Date(ticket.checked_in_at).toLocaleTimeString([words.lang, 'en'], { timeStyle: 'short' });
  return h('li.ticket', { 'data-ticket': ticket.ticket_id },
    h('div.ticket-head', {}, h('h3', { dir: 'auto' }, event.name || event.event_id), h('p', {}, words.facts([words.when(event), fateWords(words, event)]))),
    h('div.ticket-place', {}, ...cells),
    h('div.ticket-facts', {},
      name && h('strong', { dir: 'auto' }, name),
      h('p', {}, words.facts([category, ticket.ticket_type && words.name('type', ticket.ticket_type), words.money(ticket.price), ...words.flags(flags)])),
      used && h('p.badge.good', {}, words.text('tickets.checked_in', { time: used })),
      replaced && !used && h('p.notice.warn', {}, words.text(`tickets.${replaced}`))),
    h('div.ticket-stub', {},
      code(wallet, ticket),
      booking.code && h('p', {}, ...words.marked('booking.reference', { id: booking.code }, (id) => h('code', { dir: 'ltr', translate: false }, id))),
      h('small', { dir: 'ltr', translate: false }, ticket.ticket_id)));
}

/** @param {import('./wallet.js').Wallet} wallet @param {import('../usher.js').Ticket} ticket */
function code({ visit, codes }, ticket) {
  const { words } = visit;
  if (visit.event.status === 'cancelled') return h('p.qr.void', {}, words.text('error.ticket_ended'));
  const found = codes.of(ticket.ticket_id);
  if (typeof found === 'string') return h('p.qr', {}, found === 'failed' && words.text('tickets.no_code'));
  const square = `0 0 ${found.side} ${found.side}`;
  // The white is part of the picture, so that it survives forced colours and the automatic dark themes of phones.
  return svg('svg', { class: 'qr', viewBox: square, role: 'img', 'aria-label': words.text('tickets.code', { seat: whereIs(visit, ticket) }) },
    svg('rect', { width: '100%', height: '100%', fill: '#fff' }), svg('path', { d: found.path }));
}
