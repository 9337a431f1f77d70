import { CalendarDays } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { usePages, useSettled } from '../api/load';
import { eventPath } from '../shell/paths';
import { eventName, eventStart, formatNumber } from '../text/format';
import { t } from '../text/t';
import { Empty, Page, PagedTable, SearchField } from '../ui';
import { EventStatus } from './EventStatus';

export function Events() {
  const [search, setSearch] = useState('');
  const q = useSettled(search);
  const pages = usePages((after, signal) => call('GET', '/v1/events', { query: { q, after }, signal }), [q]);
  return (
    <Page title={t('Events')}>
      <div class="toolbar">
        <SearchField label={t('Search events')} value={search} onChange={setSearch} />
      </div>
      <PagedTable
        label={t('Events')}
        pages={pages}
        rowKey={(event) => event.event_id}
        empty={<Empty icon={CalendarDays} title={t('No events')} />}
        columns={[
          { title: t('Event'), cell: (event) => <Link href={eventPath(event.event_id)}>{eventName(event)}</Link> },
          { title: t('Begins'), cell: eventStart },
          { title: t('Status'), cell: (event) => <EventStatus event={event} /> },
          { title: t('Sold'), end: true, minor: true, cell: (event) => formatNumber(event.seats.booked) },
        ]}
      />
    </Page>
  );
}
