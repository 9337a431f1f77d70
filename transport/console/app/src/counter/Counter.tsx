// An event's Counter tab, where staff sell tickets in three steps: Choose, Pay and Sold. A tender is cash or card.
import { CalendarClock } from 'lucide-preact';
import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { ChannelField } from '../events/channelFields';
import { runningPresales } from '../events/channels';
import { useHouse } from '../map/live';
import { useChart } from '../map/seats';
import { nightStart } from '../series/nights';
import { asProduct, packageName, useFirstNight, usePackages, type Package, type Product } from '../series/season';
import { may } from '../session/caller';
import { eventPath } from '../shell/paths';
import type { EventTabProps } from '../shell/screens';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { Empty, LinkButton, Loaded, Notice, Tabs } from '../ui';
import { Choose } from './Choose';
import { tillName } from './desk';
import { Pay } from './Pay';
import { NoTenders, useTenders, type Tender } from './payment';
import { Sale } from './sale';
import { Sold } from './Sold';

/** Returns why nothing can be held now; '' if the event is on sale. */
function whyClosed(event: Api['Event']): string {
  const { status, onsale_at, offsale_at, presale_at, timezone } = event;
  if (status === 'cancelled') return t('This event is cancelled');
  if (offsale_at && Date.parse(offsale_at) <= Date.now()) return t('The sale ended on {time}', { time: formatDateTime(offsale_at, timezone) });
  if (runningPresales(event).length > 0) return '';
  if (presale_at && Date.parse(presale_at) > Date.now()) return t('The presale begins on {time}', { time: formatDateTime(presale_at, timezone) });
  if (onsale_at && Date.parse(onsale_at) > Date.now()) return t('The sale begins on {time}', { time: formatDateTime(onsale_at, timezone) });
  return status === 'ended' ? t('The sale has ended') : '';
}

function Closed({ event }: { event: Api['Event'] }) {
  const open = event.status !== 'cancelled';
  return (
    <Empty icon={CalendarClock} title={whyClosed(event)}>
      {open && <p>{t('The dates of the sale apply at the counter too.')}</p>}
      {open && may('make') && <LinkButton href={eventPath(event.event_id, 'settings')}>{t('Change the dates')}</LinkButton>}
    </Empty>
  );
}

/** A package has an address of its own, so that a reload continues its sale. */
export function Counter(props: EventTabProps) {
  const packages = usePackages(props.event);
  const open = packages.value?.filter(({ status }) => status === 'open') ?? [];
  const name = /\/counter\/([^/]+)$/.exec(useLocation()[0])?.[1];
  const chosen = open.find((one) => one.name === name);
  const here = eventPath(props.event.event_id, 'counter');
  function desk(tenders: Tender[]) {
    if (!name) return <Desk {...props} tenders={tenders} />;
    return <Loaded load={packages}>{() => (chosen ? <PackageDesk key={name} of={chosen} tenders={tenders} /> : <Empty icon={CalendarClock} title={t('This package is not on sale')} />)}</Loaded>;
  }
  return (
    <>
      {open.length > 0 && <div class="counter-products"><Tabs label={t('What to sell')} tabs={[[here, t('This date')], ...open.map((one): [string, string] => [`${here}/${one.name}`, packageName(one)])]} /></div>}
      <Loaded load={useTenders()}>{(tenders) => (tenders.length > 0 ? desk(tenders) : <NoTenders />)}</Loaded>
    </>
  );
}

function PackageDesk({ of, tenders }: { of: Package; tenders: Tender[] }) {
  const first = useFirstNight(of);
  const [channel, setChannel] = useState('');
  return (
    <Loaded load={first}>
      {({ event, channels }) => (
        <>
          <p class="muted">{plural('{n} date is left, on {first}.', '{n} dates, beginning on {first}. The map and the counts show what is available on all of them.', of.nights.length, { first: nightStart(of.nights[0]) })}</p>
          {channels.length > 0 && <div class="toolbar"><ChannelField channels={channels} value={channel} onChange={setChannel} /></div>}
          <Desk event={asProduct(event, of, channel || undefined)} onChange={first.reload} tenders={tenders} />
        </>
      )}
    </Loaded>
  );
}

function Desk({ event, onChange, tenders }: EventTabProps & { event: Product; tenders: Tender[] }) {
  const product = event.package ? `${event.venue_id} ${event.series} ${event.package.name}` : event.event_id;
  const sale = useMemo(() => new Sale(product), [product]);
  useLayoutEffect(() => () => sale.leave(), [sale]); // useEffect would tell the sale a frame late
  const resumed = useLoad(() => sale.resume().then(() => undefined), [product]);
  const house = useHouse(event, () => onChange());
  const chart = useChart(event);
  const stage = sale.stage.value;
  const capped = Boolean(event.ticket_type_states);
  useEffect(() => void (capped && onChange()), [stage.at]); // eslint-disable-line react-hooks/exhaustive-deps -- each step can change how many tickets of a type are left
  const cancelled = stage.at === 'paying' && stage.ended === 'event cancelled';
  useEffect(() => void (cancelled && onChange()), [cancelled]); // eslint-disable-line react-hooks/exhaustive-deps -- `onChange` is new in each render
  if (stage.at === 'resuming') return <Loaded load={resumed}>{() => null}</Loaded>;
  if (stage.at === 'choosing' && whyClosed(event)) return <Closed event={event} />;

  return (
    <>
      {event.unpublished && <Notice tone="warn">{t('This event is unpublished. You can sell its tickets here, but buyers cannot see it online.')}</Notice>}
      <Loaded load={house}>
        {(seats) => chart.value && (
          stage.at === 'paying' ? <Pay key={stage.hold.hold_id} {...{ event, sale, tenders }} chart={chart.value} hold={stage.hold} endsAt={stage.endsAt} ended={stage.ended} />
            : stage.at === 'sold' ? <Sold {...{ event, sale }} chart={chart.value} hold={stage.hold} booking={stage.booking} received={stage.received} />
              : <Choose {...{ event, sale }} chart={chart.value} house={seats} onOutdated={onChange} />
        )}
      </Loaded>
      <p class="muted counter-foot">
        <span>{t('Till: {name}', { name: tillName() })} · <Link href="/till">{t('Open the till')}</Link></span>
        <span class="counter-keyboard">{t('In a text field, hold Alt for a shortcut.')}</span>
      </p>
    </>
  );
}
