// A booking with all that its page needs.
import { call, UsherError } from '../api/client';
import { useLoad, type Load } from '../api/load';
import { recently } from '../api/recent';
import type { Api, Result } from '../api/types';
import { placeName } from '../counter/names';
import { loadChart, type NamedChart } from '../map/seats';
import { eventName, eventStart } from '../text/format';
import { plural, t } from '../text/t';
import { eventIdsOf } from './words';

/** An event with its chart. */
export interface Venue {
  event: Api['Event'];
  chart: NamedChart;
}

/** The event and the chart are those of its first event that has not ended. */
export interface Order extends Venue {
  booking: Api['Booking'];
  tickets: Api['Ticket'][];
  resale: Api['ResaleItem'][];
  /** All its events, by id, in the order of their dates. */
  parts: Map<string, Venue>;
  /** See `readTimeline`. */
  timeline: string[];
  /** Set by `nightOf`. */
  oneNight?: true;
}

/**
 * Returns the ids of a booking's events by date. After an exchange, a span may lack events that lie between its own, so the list then
 * has those too.
 */
export async function readTimeline(booking: Api['Booking']): Promise<string[]> {
  const ids = eventIdsOf(booking).sort();
  if (!booking.through || !booking.items?.some((item) => item.status === 'exchanged')) return ids;
  const dateIn = (id: string) => id.split(':')[1].slice(0, 'YYYY-MM-DD'.length);
  const query = { from: dateIn(ids[0]), to: dateIn(ids.at(-1)!), unpublished: true, limit: 1000 };
  const read = async () => {
    const nights: string[] = [];
    for (let after: string | undefined = ''; after !== undefined;) {
      const page: Result<'GET', '/v1/events/{event_id}/series'> = await call('GET', '/v1/events/{event_id}/series', { path: { event_id: booking.event_id }, query: { ...query, after } });
      nights.push(...page.items.map((night) => night.event_id));
      after = page.next;
    }
    return nights;
  };
  return [...new Set([...ids, ...await recently(`series ${ids[0]} ${query.to}`, read)])].sort();
}

async function loadOrder(booking_id: string, signal: AbortSignal): Promise<Order> {
  const options = { path: { booking_id }, query: { consistency: 'linearizable' as const }, signal };
  const [booking, resale] = await Promise.all([call('GET', '/v1/bookings/{booking_id}', options), call('GET', '/v1/bookings/{booking_id}/resale', options)]);
  const parts = await Promise.all(eventIdsOf(booking).map(async (event_id) => {
    const read = () => call('GET', '/v1/events/{event_id}', { path: { event_id } });
    const event = await (booking.package || booking.through ? recently(`event ${event_id} ${booking_id} ${booking.revision}`, read) : read()); // up to 64 for each poll
    return { event, chart: await loadChart(event) };
  }));
  parts.sort((a, b) => Date.parse(a.event.starts_at!) - Date.parse(b.event.starts_at!));
  const timeline = await readTimeline(booking);
  return { ...parts.find((part) => part.event.event_id === booking.event_id)!, booking, timeline, tickets: booking.tickets ?? [], resale: resale.items, parts: new Map(parts.map((part) => [part.event.event_id, part])) };
}

/** Reloads the order, so that it shows a colleague's changes and the progress of refunds. */
export const useOrder = (bookingId: string): Load<Order> => useLoad((signal) => loadOrder(bookingId, signal), [bookingId], { every: 5000 });

/** Narrows an order to one of its events, for the dialogs that change only that. */
export function nightOf(order: Order, eventId: string): Order {
  const part = order.parts.get(eventId)!;
  const here = ({ event_id }: { event_id?: string }) => event_id === eventId;
  return { ...order, ...part, tickets: order.tickets.filter(here), resale: order.resale.filter(here), parts: new Map([[eventId, part]]), oneNight: true };
}

/** Splits a list by a key, in the order in which the keys first appear. */
export function grouped<T>(items: T[], keyOf: (item: T, index: number) => unknown): T[][] {
  const groups = new Map<string, T[]>();
  items.forEach((item, i) => {
    const key = JSON.stringify(keyOf(item, i));
    groups.set(key, [...(groups.get(key) ?? []), item]);
  });
  return [...groups.values()];
}

type Placed = { event_id?: string; seat_id?: string; area_id?: string };

/** Groups what is the same place on several dates of a series. Standing places are matched by their order. */
export function byPlace<T extends Placed>({ booking }: Pick<Order, 'booking'>, places: T[]): T[][] {
  const nth = (place: T, i: number) => places.slice(0, i).filter((other) => other.event_id === place.event_id && other.seat_id === place.seat_id && other.area_id === place.area_id).length;
  return grouped(places, (place, i) => (booking.series ? [place.seat_id, place.area_id, nth(place, i)] : i));
}

/** Adds up the prices of tickets that are shown as one line. */
export function priceOfAll(tickets: Pick<Api['Ticket'], 'price'>[]): Api['Money'] | undefined {
  const prices = tickets.flatMap(({ price }) => price ?? []);
  return prices[0] && { ...prices[0], amount: prices.reduce((sum, { amount }) => sum + amount, 0) };
}

export const namesDiffer = (order: Order) => [...order.parts.values()].some((part) => eventName(part.event) !== eventName(order.event));

/** Names one of an order's events, if it has several. */
export function eventIn(order: Order, eventId = ''): string {
  const part = order.parts.size > 1 && order.parts.get(eventId);
  if (!part) return '';
  return namesDiffer(order) ? `${eventName(part.event)}, ${eventStart(part.event)}` : eventStart(part.event);
}

/** Names a ticket's place, and its event if the order has several. */
export function placeIn(order: Order, place: Placed): string {
  const { chart } = order.parts.get(place.event_id ?? '') ?? order;
  return [eventIn(order, place.event_id), placeName(chart, place)].filter(Boolean).join(': ');
}

/** Names a group of `byPlace`. */
export function samePlaceIn(order: Order, same: Placed[]): string {
  if (same.length === 1) return placeIn(order, same[0]);
  return plural('{place} on {n} date', '{place} on {n} dates', same.length, { place: placeName((order.parts.get(same[0].event_id ?? '') ?? order).chart, same[0]) });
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
export const splitsTable = (error: unknown) => error instanceof UsherError && error.subcode === 'splits_table';
