import { useEffect, useRef } from 'preact/hooks';
import { Redirect } from 'wouter-preact';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import { EventStatus } from '../events/EventStatus';
import { Rejections } from '../series/Outcomes';
import { worksFor } from '../session/caller';
import { eventName, eventStart } from '../text/format';
import { t } from '../text/t';
import { Loaded, Page, Tabs } from '../ui';
import { venueName } from '../venues/known';
import { NotFound, NotOffered } from './NotFound';
import { eventPath, stockPath } from './paths';
import { eventTabs } from './screens';

/** The heading and the tabs of an event. The event is read again for each tab, and every ten seconds. */
export function EventPage({ eventId, tab }: { eventId: string; tab: string }) {
  const load = useLoad((signal) => call('GET', '/v1/events/{event_id}', { path: { event_id: eventId }, signal }), [eventId], { every: 10_000 });
  const { value: event, reload } = load;
  const shownTab = useRef(tab);
  useEffect(() => {
    if (shownTab.current !== tab) reload();
    shownTab.current = tab;
  }, [tab, reload]);
  if (event && !worksFor(event.venue_id)) return <NotFound />;
  if (event?.stock_id) return <Redirect replace to={stockPath(event.stock_id)} />;

  const tabs = eventTabs(event);
  const Screen = tabs.find((one) => one.tab === tab)?.Screen;
  return (
    <Page title={event ? eventName(event) : t('Event')} subtitle={event && <><span>{eventStart(event)}</span><span aria-hidden>·</span><span>{venueName(event.venue_id)}</span><EventStatus event={event} /></>}>
      <Tabs label={t('Event')} tabs={tabs.map((one) => [eventPath(eventId, one.tab), one.label])} />
      <Loaded load={load}>{(loaded) => (Screen ? <Screen event={loaded} onChange={(changed) => (changed ? load.set(changed) : reload())} /> : <NotOffered />)}</Loaded>
      {event && <Rejections event={event} />}
    </Page>
  );
}
