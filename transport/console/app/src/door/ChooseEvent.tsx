// The door's first screen: name the door, and choose the event to scan for. A kit is an event's data stored for offline use.
import { CalendarOff, ChevronRight, Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad, useSettled } from '../api/load';
import type { Api } from '../api/types';
import { isStandalone } from '../events/room';
import { caller } from '../session/caller';
import { doorPath } from '../shell/paths';
import { eventName, eventStart } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Card, Empty, Loaded, MAX_NAME_SEARCH, Notice, Page, SearchField, TextField } from '../ui';
import { venueName } from '../venues/known';
import { dayOf, HOUR } from './day';
import { isPending } from './model';
import { mayScanFor, scans } from './queue';
import { readKits, removeList, setting } from './storage';

type Event = Api['Event'];

const MAX_EVENTS = 30;

/** Returns the caller's next events, from yesterday on. A search also finds earlier ones, such as a festival that has begun. */
async function nextEvents(q: string, signal: AbortSignal): Promise<Event[]> {
  const { venues = [], events = [] } = caller.value ?? {};
  const from = new Date(Date.now() - (q ? 31 * 24 : 36) * HOUR).toISOString().slice(0, 10);
  const lists = await Promise.all([
    ...(venues.length + events.length === 0 ? [undefined] : venues).map(async (venue_id) => (await call('GET', '/v1/events', { query: { venue_id, from, q, limit: MAX_EVENTS }, signal })).items),
    ...events.map(async (event_id) => (await call('GET', '/v1/events', { query: { q: event_id, limit: MAX_EVENTS }, signal })).items.filter((event) => event.event_id === event_id && eventName(event).toLowerCase().includes(q.toLowerCase()))),
  ]);
  const byId = new Map(lists.flat().filter((event) => event.status !== 'cancelled' && !isStandalone(event)).map((event) => [event.event_id, event]));
  return [...byId.values()].sort((a, b) => Date.parse(a.starts_at!) - Date.parse(b.starts_at!));
}

function Events({ title, events, onRemove }: { title: string; events: Event[]; onRemove?: (event: Event) => Promise<void> }) {
  if (events.length === 0) return null;
  return (
    <Card title={title}>
      <ul class="door-rows door-events">
        {events.map((event) => (
          <li key={event.event_id}>
            <div>
              <Link href={doorPath(event.event_id)}>{eventName(event)}</Link>
              <small class="muted">{eventStart(event)} · {venueName(event.venue_id)}</small>
            </div>
            {onRemove && <ActionButton kind="quiet" icon={Trash2} aria-label={t('Remove the list of {event} from this phone', { event: eventName(event) })} action={() => onRemove(event)} />}
            <ChevronRight size={18} aria-hidden />
          </li>
        ))}
      </ul>
    </Card>
  );
}

export function ChooseEvent() {
  const [door, setDoor] = useState(() => setting('name'));
  const [query, setQuery] = useState('');
  const q = useSettled(query.trim());
  const events = useLoad((signal) => nextEvents(q, signal), [q]);
  const stored = useLoad(async () => (await readKits()).map(({ event }) => event).filter(({ event_id }) => mayScanFor(event_id)), []);
  const unsent = scans.value.filter((scan) => isPending(scan) && !scan.stray).length;

  function rename(name: string) {
    setDoor(name);
    setting('name', name.trim().normalize());
  }
  return (
    <div class="door-choice">
      <Page title={t('Door')} subtitle={t('Name this door, and choose the event.')}>
        {unsent > 0 && <Notice tone="warn">{plural('{n} scan is not sent yet. Keep this page open until the phone is online.', '{n} scans are not sent yet. Keep this page open until the phone is online.', unsent)}</Notice>}
        <TextField label={t('Name of this door')} hint={t('Staff at other doors see it if a ticket is used twice.')} placeholder={t('Main entrance')} maxLength={64} value={door} onChange={rename} />
        <Events title={t('On this phone')} events={stored.value ?? []} onRemove={({ event_id }) => removeList(event_id).then(stored.reload)} />
        <SearchField label={t('Search events')} maxLength={MAX_NAME_SEARCH} value={query} onChange={setQuery} />
        <Loaded load={events}>
          {(all) => (
            <>
              {all.length === 0 && <Empty icon={CalendarOff} title={q ? t('No event matches') : t('No upcoming events')}>{t('Only the events of your venues are listed.')}</Empty>}
              <Events title={t('Today')} events={all.filter((event) => dayOf(event) === 'today')} />
              <Events title={t('Later')} events={all.filter((event) => dayOf(event) === 'later').slice(0, MAX_EVENTS)} />
              <Events title={t('Earlier')} events={all.filter((event) => dayOf(event) === 'earlier').reverse()} />
            </>
          )}
        </Loaded>
      </Page>
    </div>
  );
}
