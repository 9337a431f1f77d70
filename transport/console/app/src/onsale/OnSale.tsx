import { useLayoutEffect, useRef } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { isStandalone } from '../events/room';
import { AddRoomButton } from '../events/roomDialogs';
import { SaleWarnings } from '../events/SaleWarnings';
import { StaffMap } from '../map/StaffMap';
import { useChoice, useParameter } from '../reports/choice';
import type { EventTabProps } from '../shell/screens';
import { plural, t } from '../text/t';
import { Button, Card, Loaded, Notice, SelectField } from '../ui';
import { Categories } from './Categories';
import { Controls, Message } from './Controls';
import { Demand } from './Demand';
import { Figures } from './Figures';
import { Health } from './Health';
import { loadRequests, wantedIn } from './line';
import { Lines } from './Lines';
import { Networks } from './Networks';
import { minutesOf, PERIODS, Plots } from './Plots';
import { isOver, stageOf, withoutAvailable } from './stage';
import { Outdated, Status } from './Status';
import { WaitingList } from './WaitingList';
import './onsale.css';

const POLL_EVERY = 2000;
const SUMMARY_EVERY = 4000;
/** The next poll is the retry, and a promoter must learn soon that the figures are old. */
const ONE_TRY = { attempts: 1, timeout: 6000 };

/** The screen that a promoter keeps open during a sale. */
export function OnSale(tab: EventTabProps) {
  const { event } = tab;
  const path = { event_id: event.event_id };
  const load = useLoad((signal) => call('GET', '/v1/events/{event_id}/onsale', { path, signal, ...ONE_TRY }), [path], { every: POLL_EVERY });
  const [period, setPeriod] = useChoice('period', PERIODS);
  // The summary is a costly read. If it must wait for its turn, the counts and the controls do not.
  const sums = useLoad((signal) => call('GET', '/v1/events/{event_id}/onsale/summary', { path, query: { minutes: minutesOf(period) }, signal, attempts: 1 }), [path, period], { every: SUMMARY_EVERY });
  const standalone = isStandalone(event);
  const views: [string, string][] = standalone ? [['visitors', t('Visitors')]] : [['sales', t('Sales')], ['demand', t('Demand')]];
  if (event.guest_checkout) views.push(['networks', t('Networks')]);
  const [view, setView] = useChoice('view', ['', ...views.map(([name]) => name)]);
  const [channel, setChannel] = useParameter('line');
  const line = load.value?.room?.lines?.find((one) => one.channel === channel)?.line_id;
  const ofLine = useLoad(async (signal) => (line ? call('GET', '/v1/events/{event_id}/room', { path, query: { line }, signal, ...ONE_TRY }) : null), [path, line], { every: line ? POLL_EVERY : 0 });
  const requests = useLoad(async (signal) => (event.waiting_room ? loadRequests(event.event_id, line, signal) : null), [path, line], { every: SUMMARY_EVERY });
  const hadRequests = useRef(false); // so that the view stays when a line empties, or another one is chosen
  hadRequests.current ||= Boolean(requests.value?.requests);
  const screen = useRef<HTMLDivElement>(null);
  // Tell the style sheet where this element starts. It runs after every render, since notices above it can appear and disappear.
  useLayoutEffect(() => screen.current?.style.setProperty('--top', `${Math.ceil(screen.current.getBoundingClientRect().top + scrollY)}px`));
  const general = load.value;
  if (!general) return <Loaded load={load}>{() => null}</Loaded>;
  const lines = general.room && <Lines room={general.room} timeZone={event.timezone} chosen={line ? channel : ''} onChoose={setChannel} />;
  if (line && !ofLine.value) return <div ref={screen} class="onsale">{lines}<Loaded load={ofLine}>{() => null}</Loaded></div>;

  const sale = { ...(event.status === 'cancelled' ? withoutAvailable(general) : general), room: ofLine.value ?? general.room };
  const stage = stageOf(event, sale);
  const shown = view || (stage === 'before' && hadRequests.current ? 'demand' : views[0][0]);
  const error = load.error ?? ofLine.error;
  const outdated = Boolean(error || sale.stale_seconds);
  const wanted = !line ? sums.value?.demand : requests.value ? wantedIn(requests.value) : undefined;
  const deferred = sale.room?.deferred ?? 0;
  const control = sale.room && {
    eventId: event.event_id,
    room: sale.room,
    onChange(room: Api['Room']) {
      if (line) ofLine.set(room);
      else load.set({ ...sale, room });
      load.reload(); // a poll that is in flight has the room as it was
      ofLine.reload();
      sums.reload();
    },
  };
  return (
    <div ref={screen} class="onsale" data-view={shown} data-outdated={outdated || undefined}>
      {lines}
      <div class="onsale-bar">
        <Status {...{ event, sale, stage, outdated }} />
        <SelectField label={t('View')} hideLabel value={shown} onChange={setView} options={views} />
        {control && <Controls {...control} stage={stage} />}
        {!control && !isOver(stage) && <AddRoomButton {...tab} />}
      </div>
      {outdated && <Outdated sale={sale} error={error} timeZone={event.timezone} />}
      {!outdated && Boolean(sums.error) && <Notice tone="warn">{t('Revenue, demand and history are out of date.')} {t('The screen keeps trying.')}</Notice>}
      {sale.room?.health_reports === 'stopped' && !isOver(stage) && (
        <Notice tone="warn">{t('Your shop has stopped reporting its health. The pace does not rise until it reports again.')}</Notice>
      )}
      {control && <Message {...control} />}
      {deferred > 0 && event.guest_checkout && shown !== 'networks' && (
        <Notice action={<Button kind="quiet" onClick={() => setView('networks')}>{t('Show networks')}</Button>}>
          {plural('{n} guest is deferred, and has no place in line yet: their network has used its share.', '{n} guests are deferred, and have no place in line yet: their networks have used their shares.', deferred)}
        </Notice>
      )}
      <Figures {...{ event, sale, stage, wanted }} summary={sums.value} />
      {shown === 'networks' && (
        <div class="stack">
          <Networks event={event} />
          <SaleWarnings {...tab} />
        </div>
      )}
      {shown === 'demand' && (
        <>
          {sale.room && <Loaded load={requests}>{(loaded) => loaded && <Demand event={event} room={sale.room!} requests={loaded} />}</Loaded>}
          {stage !== 'before' && <WaitingList event={event} />}
        </>
      )}
      {shown === 'visitors' && <Plots summary={sums.value} period={period} onPeriod={setPeriod} timeZone={event.timezone} onlyPeople />}
      {shown === 'sales' && (
        <div class="onsale-panels">
          <Plots summary={sums.value} period={period} onPeriod={setPeriod} timeZone={event.timezone} />
          <div class="onsale-heat"><Card title={t('Heat')}><StaffMap eventId={event.event_id} heat height="6rem" /></Card></div>
          <div class="onsale-side">
            <Categories event={event} sale={sale} />
            <Health sale={sale} />
          </div>
        </div>
      )}
    </div>
  );
}
