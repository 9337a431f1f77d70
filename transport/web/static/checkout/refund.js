import { sum } from '../event/money.js';

/**
 * The part of a booking that is cancelled, and the refund for it.
 *
 * @typedef {{booking_id: string, seats: string[], areas?: {area_id: string, quantity: number}[], amount: import('../event/money.js').Money|null, paid?: Paid[]}} Ticket
 *   a booking as the browser stores it, without what was cancelled
 * @typedef {{seat_id?: string, area_id?: string, price?: import('../event/money.js').Money}} Paid  for one seat or place
 * @typedef {{seatIds: string[], areas: {area_id: string, quantity: number}[]}} Part
 */

/** Reports whether the part is all that is left of the booking. @param {Ticket} ticket @param {Part} part */
export function isAll(ticket, part) {
  return part.seatIds.length === ticket.seats.length && (ticket.areas ?? []).every((a) => (part.areas.find((p) => p.area_id === a.area_id)?.quantity ?? 0) === a.quantity);
}

/** Returns all that is left of the booking. @param {Ticket} ticket @returns {Part} */
export function wholeOf({ seats, areas = [] }) {
  return { seatIds: seats, areas };
}

/** Returns what the ticket has and the server's booking has not; null if nothing. @param {import('../usher.js').Booking} booking @param {Ticket} ticket @returns {Part|null} */
export function missingFrom(booking, ticket) {
  if (booking.status !== 'booked') return wholeOf(ticket);
  const left = (id) => booking.areas?.find((a) => a.area_id === id)?.quantity ?? 0;
  const seatIds = ticket.seats.filter((id) => !booking.seat_ids?.includes(id));
  const areas = (ticket.areas ?? []).map((a) => ({ ...a, quantity: a.quantity - left(a.area_id) })).filter((a) => a.quantity > 0);
  return seatIds.length + areas.length ? { seatIds, areas } : null;
}

/** Counts the seats and places of a part. @param {Part} part */
export function sizeOf(part) {
  return { seats: part.seatIds.length, places: part.areas.reduce((n, a) => n + a.quantity, 0) };
}

/**
 * Returns the refund: for all that is left the amount that was paid for it, for a part what was paid for its seats and places.
 *
 * @param {import('../event/prices.js').Prices} prices
 * @param {Ticket} ticket
 * @param {Part} part
 * @returns {import('../event/money.js').Money|null} null if nothing was paid, or if prices are missing or in several currencies
 */
export function refundOf(prices, ticket, part) {
  if (isAll(ticket, part)) return ticket.amount ?? null;
  const { chart, event } = prices;
  if (ticket.paid) {
    const last = ({ area_id, quantity }) => ticket.paid.filter((p) => p.area_id === area_id).slice(-quantity);
    return sum([...ticket.paid.filter((p) => part.seatIds.includes(p.seat_id)), ...part.areas.flatMap(last)].map((p) => p.price))?.[0] ?? null;
  }
  if (event.settings_version > 1) return null; // today's prices may not be those that were paid
  const seats = part.seatIds.map((id) => prices.seat(chart.indexOf(id)));
  const places = part.areas.flatMap(({ area_id, quantity }) => Array(quantity).fill(prices.area(chart.areas.findIndex((a) => a.id === area_id))));
  const total = sum([...seats, ...places]);
  return total?.length === 1 ? total[0] : null;
}

/** Returns the field `paid` of a booking's ticket; nothing if the booking does not say. @param {import('../usher.js').Booking} booking @returns {{paid?: Paid[]}} */
export function paidOf({ tickets = [] }) {
  return tickets.some((t) => t.price) ? { paid: tickets.map(({ seat_id, area_id, price }) => ({ seat_id, area_id, price })) } : {};
}

/** Returns what is left of a ticket after the server has cancelled a part of it. @param {Ticket} ticket @param {import('../usher.js').Booking} booking @param {import('../event/money.js').Money|null} back */
export function leftOf(ticket, booking, back) {
  const amount = ticket.amount && back ? { ...ticket.amount, amount: ticket.amount.amount - back.amount } : ticket.amount;
  const { areas, paid, ...rest } = ticket;
  return { ...rest, seats: booking.seat_ids ?? [], amount, ...paidOf(booking), ...(booking.areas?.length ? { areas: booking.areas } : {}) };
}

/** @param {import('../texts/words.js').Words} words @param {Part} part @param {import('../event/money.js').Money|null} back @param {import('../usher.js').Booking} booking after the cancellation */
export function cancelWords(words, part, back, booking) {
  const { seats, places } = sizeOf(part);
  const refund = back?.amount > 0 && words.text(booking?.payment_status === 'refunded' ? 'cancel.refunded' : 'cancel.refunding', { amount: words.money(back) });
  return words.sentences(words.text('cancel.done', { what: words.count(seats, places) }), refund);
}
