// What a customer asks for, and the request for it.
import type { Api } from '../api/types';

/** A number of the best seats of a category, or of places in a standing area, of one ticket type. '' is the standard type. */
export interface Quantity {
  of: 'category' | 'area';
  id: string;
  type: string;
  count: number;
}

export interface Basket {
  quantities: Quantity[];
  seats: Api['SeatRequest'][];
  voucher: string;
  /** The best seats need not be side by side. */
  apart: boolean;
  /** The fees that this customer does not pay. */
  waived?: string[];
  /** The channel in whose presale this customer may buy. */
  presale?: string;
}

export const EMPTY: Basket = { quantities: [], seats: [], voucher: '', apart: false };

export const isEmpty = (basket: Basket) => basket.quantities.length + basket.seats.length === 0;

type Cell = Omit<Quantity, 'count'>;
const same = (a: Cell, b: Cell) => a.of === b.of && a.id === b.id && a.type === b.type;

export const countOf = (basket: Basket, cell: Cell) => basket.quantities.find((one) => same(one, cell))?.count ?? 0;

export function withCount(basket: Basket, cell: Cell, count: number): Basket {
  const others = basket.quantities.filter((one) => !same(one, cell));
  return { ...basket, quantities: count > 0 ? [...others, { ...cell, count }] : others };
}

/** Returns the basket with exactly these named seats. Those that it has keep their types. `typeOf` chooses for the others, one by one. */
export function withSeats(basket: Basket, seatIds: string[], typeOf?: (seatId: string, basket: Basket) => string): Basket {
  const next = { ...basket, seats: basket.seats.filter(({ seat_id }) => seatIds.includes(seat_id)) };
  for (const seat_id of seatIds) {
    if (next.seats.some((seat) => seat.seat_id === seat_id)) continue;
    const ticket_type = typeOf?.(seat_id, next);
    next.seats.push(ticket_type ? { seat_id, ticket_type } : { seat_id });
  }
  return next;
}

export function ticketsOfType({ quantities, seats }: Basket, type: string): number {
  return quantities.reduce((sum, one) => sum + (one.type === type ? one.count : 0), seats.filter((seat) => seat.ticket_type === type).length);
}

/** Adds up the quantities of each category or area. `types` has one entry for each place. */
function totals(basket: Basket, of: Quantity['of']) {
  const mine = basket.quantities.filter((one) => one.of === of);
  return [...new Set(mine.map(({ id }) => id))].map((id) => {
    const parts = mine.filter((one) => one.id === id);
    const typed = parts.filter(({ type }) => type).map(({ type, count }): [string, number] => [type, count]);
    const types = parts.flatMap(({ type, count }) => Array<string>(count).fill(type));
    return { id, types, quantity: types.length, ticket_types: typed.length > 0 ? Object.fromEntries(typed) : undefined };
  });
}

export type Places = Pick<Api['QuoteRequest'], 'seats' | 'best' | 'areas' | 'voucher'>;

/** Returns the best free seats, without holding them. */
export type FindBest = (best: Api['BestRequest']) => Promise<string[]>;

/**
 * Returns the places of one claim for the whole basket, so that ticket rules, fees and the voucher apply to all of it. A claim
 * can search only one category, and not beside named seats. Other baskets are searched first, and claimed by name.
 */
export async function placesOf(basket: Basket, findBest: FindBest): Promise<Places> {
  const standing = totals(basket, 'area').map(({ id, quantity, ticket_types }) => ({ area_id: id, quantity, ticket_types }));
  const rest = { areas: standing.length > 0 ? standing : undefined, voucher: basket.voucher.trim() || undefined };
  const wanted = totals(basket, 'category');
  const adjacent = !basket.apart;
  if (wanted.length === 1 && basket.seats.length === 0) {
    const [{ id, quantity, ticket_types }] = wanted;
    return { ...rest, best: { category: id, quantity, ticket_types, adjacent } };
  }
  const named = new Set(basket.seats.map(({ seat_id }) => seat_id));
  const found = await Promise.all(wanted.map(async ({ id, quantity, types }) => {
    let free: string[] = [];
    // The search does not know the named seats, and may find them too.
    for (let more = 0; free.length < quantity; more += quantity - free.length) {
      free = (await findBest({ category: id, quantity: quantity + more, adjacent })).filter((seat) => !named.has(seat));
    }
    return types.map((type, i) => ({ seat_id: free[i], ticket_type: type || undefined }));
  }));
  const seats = [...basket.seats, ...found.flat()];
  return { ...rest, seats: seats.length > 0 ? seats : undefined };
}
