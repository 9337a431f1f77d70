// A booking belongs to its event, so tickets go to another one in several calls: a new sale, and then a refund of the old tickets.
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import { paymentOf, tillName, type Tender } from '../counter/payment';
import { t } from '../text/t';
import { explainConflict, type Order } from './order';
import type { Place } from './places';
import { methodsOf } from './words';

/** An old ticket with its new place and type. */
export interface Line extends Place {
  ticket: Api['Ticket'];
  type: string;
}

/** Returns the places of a quote or a hold. */
export function claimOf(event_id: string, lines: Line[]) {
  const seats = lines.flatMap(({ seat_id, type }) => (seat_id ? [{ seat_id, ticket_type: type || undefined }] : []));
  const areas = [...new Set(lines.flatMap((line) => line.area_id ?? []))].map((area_id) => {
    const here = lines.filter((line) => line.area_id === area_id);
    const types = [...new Set(here.map((line) => line.type).filter(Boolean))].map((type) => [type, here.filter((line) => line.type === type).length] as const);
    return { area_id, quantity: here.length, ticket_types: types.length > 0 ? Object.fromEntries(types) : undefined };
  });
  return { event_id, seats: seats.length > 0 ? seats : undefined, areas: areas.length > 0 ? areas : undefined };
}

/** Gives each place of a hold the name of an old ticket with its type. */
function namesFor(hold: Api['Hold'], lines: Line[]): Record<string, string> {
  const left = [...lines];
  const counts = new Map<string, number>();
  const places: { seat_id?: string; area_id?: string; ticket_type?: string }[] = hold.price?.places ?? lines.map((line) => ({ ...line, ticket_type: line.type }));
  return Object.fromEntries(places.flatMap(({ seat_id, area_id = '', ticket_type = '' }) => {
    const at = left.findIndex((line) => (seat_id ? line.seat_id === seat_id : line.area_id === area_id && line.type === ticket_type));
    const name = at >= 0 && left.splice(at, 1)[0].ticket.name;
    counts.set(area_id, (counts.get(area_id) ?? 0) + 1);
    return name ? [[seat_id ?? `${area_id}#${counts.get(area_id)}`, name]] : [];
  }));
}

/** Reports whether the refund and the new price can be set off at the till, so that only their difference changes hands. */
export function setsOff({ booking }: Order, price: Api['Money'] | undefined): boolean {
  const { ledger, disputes } = booking;
  return Boolean(ledger && price?.currency === ledger.currency && ledger.owed === 0 && !disputes) && methodsOf(booking).every((method) => method === 'cash' || method === 'card');
}

export const cancellationOf = ({ booking }: Order, lines: Line[]) => ({ ticket_ids: lines.map((line) => line.ticket.ticket_id), if_revision: booking.revision });

/** The steps that have succeeded. Another attempt goes on after them. */
export interface Progress {
  sold?: Api['Booking'];
  cancelled?: Api['Booking'];
}

interface Exchange {
  order: Order;
  eventId: string;
  lines: Line[];
  /** What the clerk was shown. */
  price: Api['Money'] | undefined;
  tender: Tender;
  reason: string;
  idempotencyKey: string;
}

/** Sells before it refunds: if a step fails, the buyer has two tickets for a moment, and never none. It notes its steps in `done`. */
export async function exchange(x: Exchange, done: Progress): Promise<Required<Progress>> {
  const path = { booking_id: x.order.booking.booking_id };
  const body = cancellationOf(x.order, x.lines);
  const sold = (done.sold ??= await sell(x).catch(explainConflict));
  const reason = t('Exchanged for order {code}: {reason}', { code: sold.code ?? '', reason: x.reason });
  let cancelled = (done.cancelled ??= await call('POST', '/v1/bookings/{booking_id}/cancel', { path, body, reason, idempotencyKey: `${x.idempotencyKey}-cancel` }));
  const { owed = 0, currency = '' } = cancelled.ledger ?? {};
  if (owed > 0 && setsOff(x.order, x.price)) {
    const payout = { amount: { amount: owed, currency }, by: tillName(), with: x.tender };
    cancelled = await call('POST', '/v1/bookings/{booking_id}/payout', { path, body: payout, reason, idempotencyKey: `${x.idempotencyKey}-payout` });
  }
  return { sold, cancelled };
}

async function sell({ order, eventId, lines, price, tender, reason, idempotencyKey }: Exchange): Promise<Api['Booking']> {
  const { booking_id, code, holder_id, buyer_name, email, order_reference, metadata } = order.booking;
  await call('POST', '/v1/bookings/{booking_id}/cancel/preview', { path: { booking_id }, body: cancellationOf(order, lines) }); // nothing is sold for an order that has changed
  const hold = await call('POST', '/v1/counter/reservations', { body: { ...claimOf(eventId, lines), holder_id, mode: 'direct' }, idempotencyKey: `${idempotencyKey}-hold` });
  const details = { buyer_name, email, order_reference, names: namesFor(hold, lines), metadata: { ...metadata, exchanged_from: code } };
  const body = { hold_id: hold.hold_id, payment: paymentOf(tender, price), seller: tillName(), ...details };
  const sold = await call('POST', '/v1/bookings', { body, reason, idempotencyKey: `${idempotencyKey}-book` }).catch(async (error: unknown) => {
    if (error instanceof UsherError && error.outcome === 'not_applied') await call('DELETE', '/v1/reservations/{hold_id}', { path: { hold_id: hold.hold_id } }).catch(() => {}); // it expires anyway
    throw error;
  });
  if ('booked_at' in sold) return sold;
  throw new UsherError({ code: 'payment_pending', outcome: 'unknown' });
}
