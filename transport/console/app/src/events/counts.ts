import type { Api } from '../api/types';

/** Counts an event's seats and standing places together. Nothing is available once it is cancelled. */
export function placesOf({ seats, areas = [], status }: Api['Event']) {
  const standing = (key: 'capacity' | 'booked' | 'held' | 'free') => areas.reduce((sum, area) => sum + area[key], 0);
  const [total, sold, held, free] = [seats.total + standing('capacity'), seats.booked + standing('booked'), seats.held + standing('held'), seats.available + standing('free')];
  return { total, sold, held, free: status === 'cancelled' ? 0 : free, blocked: total - sold - held - free };
}

export const soldShare = ({ sold, total }: { sold: number; total: number }) => (total > 0 ? sold / total : 0);
