// Reads venues, and keeps their names for the screens that have only an id.
import { signal } from '@preact/signals';
import { call } from '../api/client';
import { useLoad, type Load } from '../api/load';
import type { Api } from '../api/types';
import { hasWholeVenues, may } from '../session/caller';
import { store, stored } from '../session/stored';
import { lookUp } from '../text/format';
import { t } from '../text/t';
import { labelled, type Named } from './naming';

const names = signal(new Map(stored('venues')));

/** The ids whose names this page has read or asked for. */
const asked = new Set<string>();
let listing: Promise<unknown> | undefined;

export function remember(venues: Named[]): void {
  for (const { venue_id } of venues) asked.add(venue_id);
  const changed = venues.filter(({ venue_id, name = '' }) => name !== (names.peek().get(venue_id) ?? ''));
  if (changed.length === 0) return;
  names.value = new Map([...names.peek(), ...changed.map(({ venue_id, name = '' }) => [venue_id, name] as const)]);
  store('venues', [...names.peek()]);
}

export async function readVenue(venue_id: string, abort?: AbortSignal, consistency?: 'linearizable') {
  const venue = await call('GET', '/v1/venues/{venue_id}', { path: { venue_id }, query: { consistency }, signal: abort });
  remember([venue]);
  return venue;
}

export type Profile = Api['VenueProfile'];

/** Returns the venues of the caller's key or, if it has all, those with an event or a profile. */
export async function listVenues(abort?: AbortSignal, consistency?: 'linearizable') {
  const venues: (Named & { events: number })[] = [];
  let after: string | undefined;
  do {
    const page = await call('GET', '/v1/venues', { query: { after, limit: 1000, consistency }, signal: abort });
    venues.push(...page.items);
    after = page.next;
  } while (after);
  remember(venues);
  return venues;
}

/** The caller's venues, as the options of a field. */
export const useVenues = (): Load<[id: string, label: string][]> => useLoad((abort) => listVenues(abort).then(labelled), []);

/** Returns a venue's name, or else its id. A component that calls it is rendered again when the name arrives. */
export function venueName(id: string): string {
  if (!asked.has(id)) {
    asked.add(id);
    // One list serves a whole table. Door staff may not list, but each profile is public.
    const read = may('read') && hasWholeVenues() ? (listing ??= listVenues().finally(() => (listing = undefined))) : readVenue(id);
    read.catch(() => {}); // the stored name or the id will do
  }
  return names.value.get(id) || id;
}
lookUp.venueName = venueName;

/** Names the venues of a key, a session or a member of staff. */
export const scopeText = (ids: string[]) => ids.map(venueName).join(', ') || t('All');
