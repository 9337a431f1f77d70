import { h } from '../elements/dom.js';
import { withAddress } from '../guests/forms.js';
import { receipt } from '../tickets/receipt.js';
import { placesOf } from './standing.js';

/** Safari deletes a site's storage after this long without a visit, and with it the saved tickets and the guest's identity. */
const STORAGE_LASTS_MS = 7 * 86_400_000;

/** Returns what was just booked: its tickets, its code, its seats and its amount. @param {import('./checkout.js').Checkout} checkout @param {import('./lines.js').Lines} lines @param {Node} tickets */
export function confirmation({ booking, chart, event, words, mail }, lines, tickets) {
  const { code } = booking;
  const mailed = mail.toBuyer && booking.email;
  const isDistant = Date.parse(event.starts_at) - Date.now() > STORAGE_LASTS_MS;
  const money = receipt(words, booking);
  return h('div.confirmation', {},
    mailed && h('p.notice.good.mailed', {}, ...withAddress(words, 'booking.mailed', booking.email)),
    tickets,
    mailed && isDistant && h('p.hint.keep-mail', {}, words.text('booking.keep_mail')),
    code && h('p.reference', {}, ...words.marked('booking.reference', { id: code }, (id) => h('code', { dir: 'ltr', translate: false }, id))),
    booking.tickets?.length > 0 && !booking.package && h('h3', {}, words.text('booking.tickets', { count: booking.tickets.length })),
    lines.list(chart.seatsOf(booking.seat_ids), placesOf(chart, booking.areas), false),
    ...money.lines.map(([label, amount], k) => h(k === 0 ? 'p.total' : 'p.total.back', {}, h('span', {}, label), h('strong', {}, amount))),
    ...money.taxes.map((text) => h('p.part', {}, h('span', {}, text))),
  );
}
