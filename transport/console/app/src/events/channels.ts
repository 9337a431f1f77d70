// An event's channels, and their presales.
import type { Api } from '../api/types';
import type { Block } from '../map/house';

/** Returns the channels that have places or a presale. */
export const channelsOf = (event: Api['Event'], blocks: Block[] = []) => [...new Set([...blocks.flatMap((block) => block.channel ?? []), ...Object.keys(event.presales ?? {})])].sort();

/** Returns the channels whose buyers can buy while the general sale has not begun. */
export function runningPresales({ presales = {}, onsale_at }: Api['Event'], now = Date.now()): string[] {
  const ahead = (moment = '') => now < Date.parse(moment);
  return Object.entries(presales).filter(([, { from, until }]) => !ahead(from) && ahead(until ?? onsale_at) && ahead(onsale_at)).map(([channel]) => channel);
}
