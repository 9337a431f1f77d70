// A booking belongs to its event, so tickets go to another one in several calls: a new sale, and then a refund of the old tickets.
import { isFinal, isRemembered, type Attempt } from '../api/action';
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import { paymentOf, tillName, type Tender } from '../counter/payment';
import { readMail, sendUnlessAutomatic } from '../mail/sending';
import { t } from '../text/t';
import { explainConflict, type Order } from './order';
import type { Place } from './places';

/** An old ticket with its new place and type. */
export interface Line extends Place {
  ticket: Api['Ticket'];
  type: string;
}

/** Returns the places of a quote or a hold. */
export function claimOf(event_id: string, lines: Omit<Line, 'ticket'>[]) {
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
export function setsOff({ booking: { ledger } }: Order, price: Api['Money'] | undefined, { refunds = [] }: Api['ChangePreview']): boolean {
  const isAtTill = ({ method, by_hand, on_hold }: Api['PaymentRefund']) => by_hand && !on_hold && (method === 'cash' || method === 'card');
  return Boolean(ledger && price?.currency === ledger.currency && ledger.owed === 0) && refunds.every(isAtTill);
}

export const cancellationOf = ({ booking }: Order, lines: Line[]) => ({ ticket_ids: lines.map((line) => line.ticket.ticket_id), if_revision: booking.revision });

interface Exchange {
  order: Order;
  eventId: string;
  lines: Line[];
  /** The channel whose seats and places the new tickets may have. */
  channel: string | undefined;
  /** What the clerk was shown. */
  price: Api['Money'] | undefined;
  /** The clerk was told that only the difference changes hands. */
  setOff: boolean;
  tender: Tender;
  reason: string;
}

/** The steps that have succeeded. Another attempt goes on after them. */
export interface Progress {
  /** Set once the new seats are held. The payment may then have succeeded, so a retry must continue this same exchange. */
  held?: Exchange & { hold: Api['Hold'] };
  sold?: Api['Booking'];
  cancelled?: Api['Booking'];
  /** How often a step after the sale was rejected. Each rejection uses up an idempotency key. */
  rejections?: number;
}

/**
 * Sells before it refunds: if a step fails, the buyer has two tickets for a moment, and never none. It notes its steps in `done`.
 * The idempotency keys of the steps that move money come from the hold, so they stay the same until a step is rejected.
 */
export async function exchange(wanted: Exchange & Attempt, done: Progress): Promise<{ sold: Api['Booking']; cancelled: Api['Booking'] }> {
  const isRetry = Boolean(done.held);
  const x = (done.held ??= { ...wanted, hold: await holdFor(wanted).catch(explainConflict) });
  const { hold_id } = x.hold;
  const sold = (done.sold ??= await book(x, x.hold).catch(async (error: unknown) => {
    // Release the hold only if it is certain that neither this attempt nor an earlier one has booked it.
    if (isRetry ? isFinal(error) && error.code !== 'idempotency_mismatch' : error instanceof UsherError && error.outcome === 'not_applied') {
      done.held = undefined;
      await call('DELETE', '/v1/reservations/{hold_id}', { path: { hold_id } }).catch(() => {}); // it expires anyway
    }
    throw error;
  }));
  const path = { booking_id: x.order.booking.booking_id };
  const reason = t('Exchanged for order {code}: {reason}', { code: sold.code ?? '', reason: x.reason });
  const keyOf = (step: string) => `${hold_id}-${step}-${done.rejections ?? 0}`;
  function noteRejection(error: unknown): never {
    if (isRemembered(error)) done.rejections = (done.rejections ?? 0) + 1;
    throw error;
  }
  let cancelled = (done.cancelled ??= await call('POST', '/v1/bookings/{booking_id}/cancel', { path, body: cancellationOf(x.order, x.lines), reason, idempotencyKey: keyOf('cancel') }).catch(noteRejection));
  const { owed = 0, currency = '' } = cancelled.ledger ?? {};
  if (owed > 0 && x.setOff) {
    const payout = { amount: { amount: owed, currency }, by: tillName(), with: x.tender };
    cancelled = await call('POST', '/v1/bookings/{booking_id}/payout', { path, body: payout, reason, idempotencyKey: keyOf('payout') }).catch(noteRejection);
  }
  return { sold, cancelled };
}

/** A buyer who is told that the old tickets are cancelled must get the new ones, whoever else gets mail about their event. */
export async function keepInformed(old: Api['Booking'], sold: Api['Booking']): Promise<void> {
  if (sold.email && (await readMail(old.booking_id)).length > 0) await sendUnlessAutomatic(sold.booking_id, `${sold.booking_id}-mail`);
}

async function holdFor({ order, eventId, lines, channel, idempotencyKey }: Exchange & Attempt): Promise<Api['Hold']> {
  const { booking_id, holder_id } = order.booking;
  await call('POST', '/v1/bookings/{booking_id}/cancel/preview', { path: { booking_id }, body: cancellationOf(order, lines) }); // nothing is sold for an order that has changed
  return call('POST', '/v1/counter/reservations', { query: { channel }, body: { ...claimOf(eventId, lines), holder_id, mode: 'direct' }, idempotencyKey });
}

async function book({ order, lines, price, tender, reason }: Exchange, hold: Api['Hold']): Promise<Api['Booking']> {
  const { code, buyer_name, email, language, order_reference, metadata } = order.booking;
  const details = { buyer_name, email, language, order_reference, names: namesFor(hold, lines), metadata: { ...metadata, exchanged_from: code } };
  const body = { hold_id: hold.hold_id, payment: paymentOf(tender, price), seller: tillName(), ...details };
  const sold = await call('POST', '/v1/bookings', { body, reason, idempotencyKey: `${hold.hold_id}-book` });
  if ('booked_at' in sold) return sold;
  throw new UsherError({ code: 'payment_pending', outcome: 'unknown' });
}
