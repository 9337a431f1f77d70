// One line of a waiting room: what its people have asked for, and what there is for them.
import { call } from '../api/client';
import type { Api } from '../api/types';

/** `lineId` is that of a channel's line, or undefined for the general one. */
export async function loadRequests(event_id: string, lineId: string | undefined, signal: AbortSignal) {
  const options = { path: { event_id }, query: { line: lineId }, signal, attempts: 1 };
  const [demand, { nights }] = await Promise.all([call('GET', '/v1/events/{event_id}/room/demand', options), call('GET', '/v1/events/{event_id}/room/progress', options)]);
  return { ...demand, nights };
}

export type Requests = Awaited<ReturnType<typeof loadRequests>>;

export const sumOf = <T>(list: T[], value: (item: T) => number) => list.reduce((sum, item) => sum + value(item), 0);

export const ticketsOf = (items: Requests['items']) => sumOf(items, (item) => item.quantity * item.requests);

/** Returns the available places, of one category or of all; undefined if none of the nights is on sale and published. */
export function leftIn(nights: Requests['nights'], category?: string): number | undefined {
  const stocks = nights.flatMap((night) => night.stock ?? []);
  return stocks.length === 0 ? undefined : sumOf(stocks, (stock) => (category === undefined ? stock : stock.categories.find(({ name }) => name === category))?.left ?? 0);
}

export type Wanted = Pick<Api['SaleDemand'], 'tickets' | 'places_left' | 'wait_seconds'>;

/** Estimates the demand of a channel's line, which the sale's summary lacks. People without a request count as one ticket. */
export const wantedIn = ({ people, requests, tickets, nights }: Requests): Wanted => ({ tickets: tickets + people - requests, places_left: leftIn(nights) ?? 0 });
