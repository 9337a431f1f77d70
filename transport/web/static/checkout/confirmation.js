import { h } from '../elements/dom.js';
import { withAddress } from '../guests/forms.js';
import { receiptView } from '../tickets/receiptview.js';
import { countPlaces, placesOf } from './standing.js';

/** Safari deletes a site's storage after this long without a visit, and with it the saved tickets and the guest's identity. */
const STORAGE_LASTS_MS = 7 * 86_400_000;

/** Returns what was just booked: its tickets, its code, its seats and its amount. @param {import('./checkout.js').Checkout} checkout @param {import('./lines.js').Lines} lines @param {Node} tickets */
export function confirmation({ booking, chart, event, words, mail }, lines, tickets) {
  const { code } = booking;
  const mailed = mail.toBuyer && booking.email;
  const isDistant = Date.parse(event.starts_at) - Date.now() > STORAGE_LASTS_MS;
  const seats = chart.seatsOf(booking.seat_ids);
  const places = placesOf(chart, booking.areas);
  // The lines have prices only if they are all the tickets, and the ledger has arrived to name the rest of the total.
  const itemized = Boolean(booking.ledger?.balance) && !booking.package && booking.tickets?.length === seats.length + countPlaces(places) && booking.tickets.every((t) => t.event_id === event.event_id);
  return h('div.confirmation', {},
    mailed && h('p.notice.good.mailed', {}, ...withAddress(words, 'booking.mailed', booking.email)),
    tickets,
    mailed && isDistant && h('p.hint.keep-mail', {}, words.text('booking.keep_mail')),
    code && h('p.reference', {}, ...words.marked('booking.reference', { id: code }, (id) => h('code', { dir: 'ltr', translate: false }, id))),
    booking.tickets?.length > 0 && !booking.package && h('h3', {}, words.text('booking.tickets', { count: booking.tickets.length })),
    lines.list(seats, places, false, itemized),
    receiptView(words, booking, itemized),
  );
}
