import type { Api } from '../api/types';
import { localTimeOf } from '../text/format';

export const HOUR = 3_600_000;

/** An event that began last night is still today's at its door, and so is one that begins just after midnight. */
export function dayOf(event: Api['Event'], now = Date.now()): 'today' | 'later' | 'earlier' {
  const [today, sinceStart] = [localTimeOf(now, event.timezone).slice(0, 10), now - Date.parse(event.starts_at!)];
  if (event.event_date === today || (sinceStart > (event.show_time ? -3 * HOUR : 0) && sinceStart < 10 * HOUR)) return 'today';
  return event.event_date > today ? 'later' : 'earlier';
}
