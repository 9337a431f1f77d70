import { h } from '../elements/dom.js';
import { withAddress } from '../guests/forms.js';
import { placesOf } from './standing.js';

/** Returns what was just booked: its tickets, its code, its seats and its amount. @param {import('./checkout.js').Checkout} checkout @param {import('./lines.js').Lines} lines @param {Node} tickets */
export function confirmation({ booking, chart, words, mail }, lines, tickets) {
  const { code } = booking;
  const sum = (kind, key, money) => money && h(`p.${kind}`, {}, h('span', {}, words.text(key)), h('strong', {}, words.money(money)));
  return h('div.confirmation', {},
    mail.toBuyer && booking.email && h('p.notice.good.mailed', {}, ...withAddress(words, 'booking.mailed', booking.email)),
    tickets,
    code && h('p.reference', {}, ...words.marked('booking.reference', { id: code }, (id) => h('code', { dir: 'ltr', translate: false }, id))),
    booking.tickets?.length > 0 && !booking.package && h('h3', {}, words.text('booking.tickets', { count: booking.tickets.length })),
    lines.list(chart.seatsOf(booking.seat_ids), placesOf(chart, booking.areas), false),
    sum('total', 'booking.paid', booking.amount),
    ...words.taxes(booking.tax?.rates, booking.amount).map((text) => h('p.part', {}, h('span', {}, text))),
    sum('total.back', 'booking.refunded', refundedOf(booking)),
    booking.owed && h('p.hint', {}, words.text('cancel.owed', { amount: words.money(booking.owed) })),
  );
}

/** Returns the refunds that have reached the buyer; undefined if none. @param {import('../usher.js').Booking} booking */
function refundedOf({ ledger }) {
  const amount = ledger?.entries.reduce((all, e) => all + (e.type === 'refund' && e.state === 'succeeded' ? e.amount : 0), 0);
  return amount ? { amount, currency: ledger.currency } : undefined;
}
