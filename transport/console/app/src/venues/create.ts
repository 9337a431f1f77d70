// The server has no call that creates a venue: any id is one. So the console must find an id that is nobody else's.
import { call } from '../api/client';
import { may } from '../session/caller';
import { t } from '../text/t';
import { InputError } from '../ui';
import { listVenues, remember } from './known';
import { meantBy, idFromName, tidy, type Named } from './naming';

/** Returns an id for a new venue. An organiser can have access to an id before it has an event or a profile, which only admins see. */
export async function unusedId(name: string, venues: Named[]): Promise<string> {
  const lists = may('govern') ? await Promise.allSettled([call('GET', '/v1/keys'), call('GET', '/v1/sessions'), call('GET', '/v1/staff')]) : []; // an embedded server may have none
  const granted = lists.flatMap((list) => (list.status === 'fulfilled' ? list.value.items.flatMap((one) => one.venues) : []));
  return idFromName(name, [...venues.map((venue) => venue.venue_id), ...granted]);
}

/** Returns the id of the venue that a person has typed, which it creates if there is none. It is safe to retry. */
export async function findOrCreateVenue(text: string): Promise<string> {
  const name = tidy(text);
  const venues = await listVenues(undefined, 'linearizable');
  const [found, another] = meantBy(name, venues);
  if (another) throw new InputError('venue_id', t('Several venues have this name. Choose one from the list.'));
  if (found) return found;
  if (/^[a-z0-9][a-z0-9._-]{0,63}$/.test(name)) return name; // a shop's staff type the id that their backend uses
  const venue_id = await unusedId(name, venues);
  remember([await call('PUT', '/v1/venues/{venue_id}', { path: { venue_id }, body: { name } })]);
  return venue_id;
}
