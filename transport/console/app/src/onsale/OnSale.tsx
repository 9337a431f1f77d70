import { useLayoutEffect, useRef } from 'preact/hooks';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { StaffMap } from '../map/StaffMap';
import { useChoice } from '../reports/choice';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { Card, Loaded, Notice } from '../ui';
import { Categories } from './Categories';
import { Controls, Message } from './Controls';
import { Figures } from './Figures';
import { Health } from './Health';
import { minutesOf, PERIODS, Plots } from './Plots';
import { stageOf } from './stage';
import { Outdated, Status } from './Status';
import './onsale.css';

const POLL_EVERY = 2000;
const SUMMARY_EVERY = 4000;
/** The next poll is the retry, and a promoter must learn soon that the figures are old. */
const ONE_TRY = { attempts: 1, timeout: 6000 };

/** The screen that a promoter keeps open during a sale. */
export function OnSale({ event }: EventTabProps) {
  const path = { event_id: event.event_id };
  const load = useLoad((signal) => call('GET', '/v1/events/{event_id}/onsale', { path, signal, ...ONE_TRY }), [path], { every: POLL_EVERY });
  const [period, setPeriod] = useChoice('period', PERIODS);
  // The summary is a costly read. If it must wait for its turn, the counts and the controls do not.
  const sums = useLoad((signal) => call('GET', '/v1/events/{event_id}/onsale/summary', { path, query: { minutes: minutesOf(period) }, signal, attempts: 1 }), [path, period], { every: SUMMARY_EVERY });
  const screen = useRef<HTMLDivElement>(null);
  // Tell the style sheet where this element starts. It runs after every render, since notices above it can appear and disappear.
  useLayoutEffect(() => screen.current?.style.setProperty('--top', `${Math.ceil(screen.current.getBoundingClientRect().top + scrollY)}px`));
  const sale = load.value;
  if (!sale) return <Loaded load={load}>{() => null}</Loaded>;

  const stage = stageOf(event, sale);
  const outdated = Boolean(load.error || sale.stale_seconds);
  const control = sale.room && {
    eventId: event.event_id,
    room: sale.room,
    onChange(room: Api['Room']) {
      load.set({ ...sale, room });
      load.reload(); // a poll that is in flight has the room as it was
      sums.reload();
    },
  };
  return (
    <div ref={screen} class="onsale" data-outdated={outdated || undefined}>
      <div class="onsale-bar">
        <Status {...{ event, sale, stage, outdated }} />
        {control && <Controls {...control} stage={stage} />}
      </div>
      {outdated && <Outdated sale={sale} error={load.error} timeZone={event.timezone} />}
      {!outdated && Boolean(sums.error) && <Notice tone="warn">{t('Revenue, demand and history are out of date.')} {t('The screen keeps trying.')}</Notice>}
      {control && <Message {...control} />}
      <Figures {...{ event, sale, stage }} summary={sums.value} />
      <div class="onsale-panels">
        <Plots summary={sums.value} period={period} onPeriod={setPeriod} timeZone={event.timezone} />
        <div class="onsale-heat"><Card title={t('Heat')}><StaffMap eventId={event.event_id} heat height="6rem" /></Card></div>
        <div class="onsale-side">
          <Categories event={event} sale={sale} />
          <Health sale={sale} />
        </div>
      </div>
    </div>
  );
}
