import { signal } from '@preact/signals';
import { CalendarDays, Plus, SearchX } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad, usePages, useSettled } from '../api/load';
import type { Api } from '../api/types';
import { NewChartLinks } from '../charts/NewChartLinks';
import { hasWholeVenues, may } from '../session/caller';
import { eventPath } from '../shell/paths';
import { eventName, eventStart, formatPercent } from '../text/format';
import { t } from '../text/t';
import { Button, Empty, LinkButton, Loaded, Meter, MAX_NAME_SEARCH, Notice, Page, PagedTable, SearchField, SelectField, type Column } from '../ui';
import { useVenues, venueName } from '../venues/known';
import { placesOf, soldShare } from './counts';
import { EventStatus } from './EventStatus';
import { listEvents, type Period } from './lists';
import { isStandalone } from './room';

const UNFILTERED = { search: '', venue: '', period: 'upcoming' as Period, status: '' as '' | 'open' | 'unpublished' | 'cancelled' | 'ended' };

/** The filters are outside the component, so that they are kept when the user opens an event and comes back. */
const filters = signal(UNFILTERED);
const filter = (change: Partial<typeof UNFILTERED>) => (filters.value = { ...filters.value, ...change });

export function EventList() {
  const { search, venue, period, status } = filters.value;
  const q = useSettled(search.trim());
  const venues = useVenues().value ?? [];
  const query = { q, venue_id: venue, ...(status === 'unpublished' ? { unpublished: true } : { status: status || undefined }) };
  const pages = usePages((after, abort) => listEvents(period, { ...query, after }, abort), [period, query]);
  const several = venues.length > 1 || venue !== '';
  const columns: (Column<Api['Event']> | false)[] = [
    { title: t('Event'), cell: (event) => <Link href={eventPath(event.event_id)}>{eventName(event)}</Link> },
    { title: t('Begins'), cell: eventStart },
    several && { title: t('Venue'), minor: true, cell: (event) => venueName(event.venue_id) },
    { title: t('Status'), cell: (event) => <EventStatus event={event} /> },
    { title: t('Sold'), end: true, minor: true, cell: (event) => <Sold event={event} /> },
  ];
  return (
    <Page title={t('Events')} actions={may('make') && <LinkButton kind="primary" icon={Plus} href="/events/new">{t('New event')}</LinkButton>}>
      <div class="toolbar">
        <SearchField label={t('Search events')} maxLength={MAX_NAME_SEARCH} value={search} onChange={(text) => filter({ search: text })} />
        {several && <SelectField label={t('Venue')} hideLabel value={venue} onChange={(id) => filter({ venue: id })} options={[['', t('All venues')], ...venues]} />}
        <SelectField<Period> label={t('Dates')} hideLabel value={period} onChange={(one) => filter({ period: one })} options={[['upcoming', t('Upcoming')], ['past', t('Past')], ['all', t('All dates')]]} />
        <SelectField
          label={t('Status')} hideLabel value={status} onChange={(one) => filter({ status: one, period: one === 'ended' ? 'past' : period })}
          options={[['', t('Any status')], ['open', t('Open')], ['unpublished', t('Unpublished')], ['cancelled', t('Cancelled')], ['ended', t('Ended')]]}
        />
      </div>
      {pages.value && 'incomplete' in pages.value && <Notice tone="warn">{t('A part of the server has stopped, so some events may be missing.')}</Notice>}
      <PagedTable label={t('Events')} pages={pages} rowKey={(event) => event.event_id} empty={<NoEvents />} columns={columns.filter((column) => column !== false)} />
    </Page>
  );
}

function Sold({ event }: { event: Api['Event'] }) {
  if (isStandalone(event)) return <span class="muted">{t('No seats')}</span>;
  const places = placesOf(event);
  return (
    <span class="events-sold">
      <span class="muted">{t('{sold} of {total}', places)}</span>
      <Meter label={t('Sold')} value={places.sold} max={places.total} />
      <span>{formatPercent(soldShare(places))}</span>
    </span>
  );
}

/** Says why the list is empty, and what to do first on a new server. */
function NoEvents() {
  const load = useLoad(async (abort) => {
    const events = (await listEvents('all', { limit: 1 }, abort)).items.length > 0;
    return { events, charts: !events && hasWholeVenues() && (await call('GET', '/v1/charts', { query: { limit: 1 }, signal: abort })).items.length > 0 };
  }, []);
  return (
    <Loaded load={load}>
      {(has) => has.events ? (
        <Empty icon={SearchX} title={t('No events match')}>
          <Button onClick={() => filter({ ...UNFILTERED, period: 'all' })}>{t('Show all events')}</Button>
        </Empty>
      ) : (
        <Empty icon={CalendarDays} title={t('No events yet')}>
          {!may('make') ? <p>{t('Events appear here once a colleague has created them.')}</p> : has.charts ? (
            <>
              <p>{t('Your chart is there. Give it a date and prices to put it on sale.')}</p>
              <LinkButton href="/events/new">{t('Create the first event')}</LinkButton>
            </>
          ) : (
            <>
              <p>{t('First draw a chart of your venue’s seats, or upload one. Then create an event on it.')}</p>
              <NewChartLinks primary={false} />
            </>
          )}
        </Empty>
      )}
    </Loaded>
  );
}
