// The venue of a new event. Its value is a venue's label, or the name of a new venue.
import { call } from '../api/client';
import { caller } from '../session/caller';
import { t } from '../text/t';
import { SelectField, TextField, useId } from '../ui';
import { labelled, meantBy, type Named } from '../venues/naming';

export const labelOf = (id: string, venues: Named[]) => new Map(labelled(venues)).get(id) ?? id;

/** Returns the label of the venue that a chart is known to belong to, or ''. A wrong guess would end up on tickets. */
export async function venueOfChart(chartId: string | undefined, venues: Named[], signal?: AbortSignal): Promise<string> {
  const own = caller.value?.venues ?? [];
  if (own.length === 1) return labelOf(own[0], venues);
  if (!chartId) return '';
  const { items } = await call('GET', '/v1/events', { query: { own: true, chart_id: chartId, limit: 20 }, signal });
  const users = items.length > 0 ? items : venues.filter(({ venue_id }) => `${chartId}.`.startsWith(`${venue_id}.`));
  const [id, another] = new Set(users.map((one) => one.venue_id));
  return id && !another ? labelOf(id, venues) : '';
}

/** Returns the time zone of a venue's latest event, if it has one. The browser's zone is wrong for staff who work from elsewhere. */
export async function zoneOfVenue(venue_id: string, signal?: AbortSignal): Promise<string | undefined> {
  const { items } = await call('GET', '/v1/events', { query: { venue_id, descending: true, limit: 20 }, signal });
  const shows = items.filter((event) => !event.waiting_room?.standalone);
  return (shows.find((event) => event.status !== 'cancelled') ?? shows.at(0))?.timezone;
}

export function VenueField({ venues, value, onChange }: { venues: Named[]; value: string; onChange: (text: string) => void }) {
  const list = useId();
  const labels = labelled(venues).map(([, label]) => label);
  const field = { label: t('Venue'), name: 'venue_id', required: true, value, onChange };
  if (caller.value?.venues?.length) return <SelectField {...field} options={[['', t('Choose…')], ...labels.map((label): [string, string] => [label, label])]} />;
  const isNew = value.trim() && meantBy(value, venues).length === 0;
  return (
    <>
      <TextField {...field} list={list} format="filled" maxLength={120} hint={isNew ? t('This creates a new venue. Add its address and logo under Venues.') : t('Choose one, or type the name of a new one.')} />
      <datalist id={list}>{labels.map((label) => <option key={label} value={label} />)}</datalist>
    </>
  );
}
