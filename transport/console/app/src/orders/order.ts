// A booking with all that its page needs.
import { call, UsherError } from '../api/client';
import { useLoad, type Load } from '../api/load';
import type { Api } from '../api/types';
import { placeName } from '../counter/names';
import { loadChart, type NamedChart } from '../map/seats';
import { eventName, eventStart } from '../text/format';
import { t } from '../text/t';
import { eventIdsOf } from './words';

/** An event with its chart. */
export interface Venue {
  event: Api['Event'];
  chart: NamedChart;
}

/** The event and the chart are those of its first event. */
export interface Order extends Venue {
  booking: Api['Booking'];
  tickets: Api['Ticket'][];
  resale: Api['ResaleItem'][];
  /** All its events, by id. */
  parts: Map<string, Venue>;
}

async function loadOrder(booking_id: string, signal: AbortSignal): Promise<Order> {
  const options = { path: { booking_id }, query: { consistency: 'linearizable' as const }, signal };
  const [booking, resale] = await Promise.all([call('GET', '/v1/bookings/{booking_id}', options), call('GET', '/v1/bookings/{booking_id}/resale', options)]);
  const parts = await Promise.all(eventIdsOf(booking).map(async (event_id) => {
    const event = await call('GET', '/v1/events/{event_id}', { path: { event_id }, signal });
    return { event, chart: await loadChart(event) };
  }));
  return { ...parts[0], booking, tickets: booking.tickets ?? [], resale: resale.items, parts: new Map(parts.map((part) => [part.event.event_id, part])) };
}

/** Reloads the order, so that it shows a colleague's changes and the progress of refunds. */
export const useOrder = (bookingId: string): Load<Order> => useLoad((signal) => loadOrder(bookingId, signal), [bookingId], { every: 5000 });

/** Names one of an order's events, if it has several. */
export function eventIn(order: Order, eventId = ''): string {
  const part = order.parts.size > 1 && order.parts.get(eventId);
  return part ? `${eventName(part.event)}, ${eventStart(part.event)}` : '';
}

/** Names a ticket's place, and its event if the order has several. */
export function placeIn(order: Order, place: { event_id?: string; seat_id?: string; area_id?: string }): string {
  const { chart } = order.parts.get(place.event_id ?? '') ?? order;
  return [eventIn(order, place.event_id), placeName(chart, place)].filter(Boolean).join(': ');
}

/** What the dialogs that change an order get. */
export interface ChangeProps {
  /** The order as it was when the dialog opened. Its revision is the condition of the change. */
  order: Order;
  /** Gets the response to the change. */
  onDone: (booking: Api['Booking']) => void;
  onClose: () => void;
}

/** Rethrows an error. If a colleague has changed the order first, the error gets a message that says so. */
export function explainConflict(error: unknown): never {
  if (error instanceof UsherError && (error.code === 'booking_changed' || error.code === 'ticket_ended') && error.outcome !== 'unknown') {
    throw new UsherError({ ...error, detail: t('Somebody else has changed this order in the meantime, so nothing was done. Close this dialog to see the order as it is now.') });
  }
  throw error;
}

/** Reports whether a change was rejected only because it would split a table, which staff may override. */
export const splitsTable = (error: unknown) => error instanceof UsherError && error.code === 'bad_request' && error.detail.includes('sold whole');
