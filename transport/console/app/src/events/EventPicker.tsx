import type { Api } from '../api/types';
import { eventName, eventStart } from '../text/format';
import { t } from '../text/t';
import { venueName } from '../venues/known';
import { listEvents } from './lists';
import { Picker, type PickerProps } from './Picker';
import { isStandalone } from './room';

interface Props extends PickerProps<Api['Event']> {
  /** Offers only the events of this venue. */
  venueId?: string;
  /** Leaves out what can no longer be sold: past and cancelled events, and those whose sale has ended. */
  upcoming?: boolean;
  /** Also offers waiting rooms without seats. */
  withStandalone?: boolean;
}

const UPCOMING = 30;
const PAST = 15;

/** Chooses one of the caller's events. The next ones come first, and then the latest past ones. */
export function EventPicker({ venueId, upcoming, withStandalone, ...picker }: Props) {
  async function search(q: string, signal: AbortSignal) {
    const query = { q, venue_id: venueId, status: upcoming ? ('open' as const) : undefined };
    const pages = await Promise.all([listEvents('upcoming', { ...query, limit: UPCOMING }, signal), upcoming ? undefined : listEvents('past', { ...query, limit: PAST }, signal)]);
    return pages.flatMap((page) => page?.items ?? []).filter((event) => withStandalone || !isStandalone(event));
  }
  return (
    <Picker
      placeholder={t('Search by name or date')}
      {...picker}
      search={search}
      inputs={[venueId, upcoming]}
      text={(event) => `${eventName(event)} · ${eventStart(event)}`}
      option={(event) => [eventName(event), [eventStart(event), venueName(event.venue_id), event.status === 'cancelled' && t('Cancelled')].filter(Boolean).join(' · ')]}
    />
  );
}
