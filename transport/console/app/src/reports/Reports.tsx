import { ChartColumn } from 'lucide-preact';
import { call, send } from '../api/client';
import { useSettled } from '../api/load';
import { t } from '../text/t';
import { Empty, Loaded, Notice, Page, SelectField, TextField } from '../ui';
import { useVenues } from '../venues/known';
import { useChoice, useParameter } from './choice';
import { queryOf, VENUE_KEYS } from './keys';
import { Sales } from './Sales';

/** The sales of all events of a venue. */
export function Reports() {
  return (
    <Page title={t('Reports')}>
      <Loaded load={useVenues()}>
        {(venues) => (venues.length > 0 ? <VenueReport venues={venues} /> : <Empty icon={ChartColumn} title={t('No events')}>{t('The figures appear here with the first event.')}</Empty>)}
      </Loaded>
    </Page>
  );
}

/** While a year is typed, a date field has values such as 0020-05-01. */
const completeDate = (date: string) => (/^[1-9]\d{3}-\d\d-\d\d$/.test(date) ? date : '');

function VenueReport({ venues }: { venues: [id: string, label: string][] }) {
  const [venue, setVenue] = useChoice('venue', venues.map(([id]) => id));
  const [from, setFrom] = useParameter('from');
  const [to, setTo] = useParameter('to');
  const path = { venue_id: venue };
  const dates = { from: useSettled(completeDate(from)), to: useSettled(completeDate(to)) };
  return (
    <>
      <div class="toolbar report-filters">
        <SelectField label={t('Venue')} value={venue} onChange={setVenue} options={venues} />
        <TextField type="date" label={t('Events from')} value={from} onChange={setFrom} max="9999-12-31" />
        <TextField type="date" label={t('Events until')} value={to} onChange={setTo} max="9999-12-31" />
      </div>
      {dates.to && dates.to < dates.from
        ? <Notice tone="warn">{t('The last date is before the first.')}</Notice>
        : (
          <Sales
            subject={[path, dates]}
            keys={VENUE_KEYS}
            fetchReport={(by, signal) => call('GET', '/v1/venues/{venue_id}/report', { path, query: { ...queryOf(by), ...dates }, signal })}
            fetchFile={(by, query) => send('GET', '/v1/venues/{venue_id}/report', { path, query: { by, ...dates, ...query } })}
          />
        )}
    </>
  );
}
