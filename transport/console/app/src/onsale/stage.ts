import type { Api } from '../api/types';
import { isStandalone } from '../events/room';

/** How far a sale is. `all-held`: nothing is free, but holds may still expire. */
export type Stage = 'before' | 'selling' | 'all-held' | 'sold-out' | 'ended' | 'cancelled';

export function stageOf(event: Api['Event'], { server_time, places }: Api['OnSale']): Stage {
  const now = Date.parse(server_time);
  if (event.status === 'cancelled') return 'cancelled';
  if (event.status === 'ended' || now >= Date.parse(event.offsale_at ?? '')) return 'ended';
  if (now < Date.parse(event.onsale_at ?? '')) return 'before';
  if (places.free > 0 || isStandalone(event)) return 'selling';
  return places.held > 0 ? 'all-held' : 'sold-out';
}

/** The server counts a cancelled event's unsold places as free, but nobody can buy them. */
export function withoutAvailable(sale: Api['OnSale']): Api['OnSale'] {
  return { ...sale, places: { ...sale.places, free: 0 }, categories: sale.categories.map((category) => ({ ...category, free: 0 })) };
}

export const isOver = (stage: Stage) => stage === 'ended' || stage === 'cancelled';
