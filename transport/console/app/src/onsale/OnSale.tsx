import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { StaffMap } from '../map/StaffMap';
import type { EventTabProps } from '../shell/screens';
import { t } from '../text/t';
import { Card, Loaded } from '../ui';
import { Categories } from './Categories';
import { Controls, Message } from './Controls';
import { Figures } from './Figures';
import { Health } from './Health';
import { historyOf } from './history';
import { Plots } from './Plots';
import { stageOf } from './stage';
import { Outdated, Status } from './Status';
import './onsale.css';

const POLL_EVERY = 2000;
/** The next poll is the retry, and a promoter must learn soon that the figures are old. */
const ONE_TRY = { attempts: 1, timeout: 6000 };

/** The screen that a promoter keeps open during a sale. */
export function OnSale({ event }: EventTabProps) {
  const history = historyOf(event.event_id);
  const load = useLoad(async (signal) => {
    const sale = await call('GET', '/v1/events/{event_id}/onsale', { path: { event_id: event.event_id }, signal, ...ONE_TRY });
    history.add(sale);
    return sale;
  }, [event.event_id], { every: POLL_EVERY });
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
    },
  };
  return (
    <div class="onsale" data-outdated={outdated || undefined}>
      <div class="onsale-bar">
        <Status {...{ event, sale, stage, outdated }} />
        {control && <Controls {...control} stage={stage} />}
      </div>
      {outdated && <Outdated sale={sale} error={load.error} timeZone={event.timezone} />}
      {control && <Message {...control} />}
      <Figures {...{ event, sale, stage }} placesPerMinute={history.placesPerMinute(sale)} />
      <div class="onsale-panels">
        <Plots history={history} hasRoom={Boolean(sale.room)} timeZone={event.timezone} />
        <div class="onsale-heat"><Card title={t('Heat')}><StaffMap eventId={event.event_id} heat height="12rem" /></Card></div>
        <div class="onsale-side">
          <Categories event={event} sale={sale} />
          <Health sale={sale} />
        </div>
      </div>
    </div>
  );
}
