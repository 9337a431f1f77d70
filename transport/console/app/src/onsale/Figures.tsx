import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Api } from '../api/types';
import { formatDateTime, formatNumber, formatTime } from '../text/format';
import { plural, t } from '../text/t';
import { Stat } from '../ui';
import { isOver, type Stage } from './stage';

interface Props {
  event: Api['Event'];
  sale: Api['OnSale'];
  stage: Stage;
  placesPerMinute: number;
}

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** The large figures, in the order in which a buyer passes them. */
export function Figures(props: Props) {
  const { room, places, bookings, bookings_last_minute } = props.sale;
  return (
    <dl class="stats onsale-figures">
      {room ? <People room={room} /> : (
        <>
          <Stat label={t('Free')} value={formatNumber(places.free)} note={plural('of {n} place', 'of {n} places', places.total)} />
          <Stat label={t('Held')} value={formatNumber(places.held)} note={t('being bought right now')} />
          <Stat label={t('Sold')} value={formatNumber(places.booked)} note={t('{share} of all places', { share: soldShare(places) })} />
        </>
      )}
      <Stat label={t('Sales per minute')} value={formatNumber(bookings_last_minute)} note={plural('{n} order in all', '{n} orders in all', bookings)} />
      <Outlook {...props} />
    </dl>
  );
}

/** Rounds down, so that 100% means sold out. */
export const soldShare = ({ booked, total }: Api['OnSalePlaces']) => (total && Math.floor((1000 * booked) / total) / 1000).toLocaleString(undefined, { style: 'percent', maximumFractionDigits: 1 });

function People({ room }: { room: Api['Room'] }) {
  const inside = room.admitted + room.in_shop;
  const full = inside >= room.max_active && room.waiting > 0;
  return (
    <>
      <Stat label={t('In the lobby')} value={formatNumber(room.in_lobby)} note={room.phase === 'line' ? t('{n} joined in all', { n: room.joined }) : t('waiting for the draw')} />
      <Stat label={t('In line')} value={formatNumber(room.waiting)} note={t('{n} gave up in 60 s', { n: room.gave_up_last_minute })} />
      <Stat label={t('Inside')} value={formatNumber(inside)} note={full ? t('full, so the line waits') : t('of at most {n}', { n: room.max_active })} tone={full ? 'warn' : undefined} />
      <Stat label={t('Admissions per minute')} value={formatNumber(room.admitted_last_minute)} note={t('of at most {n}', { n: room.pace })} />
    </>
  );
}

/** The countdown before the sale, then the expected sell-out, and at last the result. */
function Outlook({ event, sale, stage, placesPerMinute }: Props) {
  const { places, server_time } = sale;
  const label = t('Expected sell-out');
  if (stage === 'before') {
    return <Stat label={t('Sale opens in')} value={<Countdown until={event.onsale_at!} serverTime={server_time} />} note={formatDateTime(event.onsale_at!, event.timezone)} />;
  }
  if (isOver(stage)) return <Stat label={label} value="–" note={t('the sale is over')} />;
  if (stage === 'all-held') return <Stat label={label} value={t('Any moment')} note={plural('the last place is held', 'the last {n} places are held', places.held)} />;
  if (stage === 'sold-out') {
    const note = places.blocked > 0 ? plural('{n} place is blocked', '{n} places are blocked', places.blocked) : t('every place is sold');
    return <Stat label={label} value={places.booked > 0 ? t('Sold out') : '–'} tone="good" note={note} />;
  }
  if (!placesPerMinute) return <Stat label={label} value="–" note={t('no sales at the moment')} />;
  const wait = (MINUTE * (places.free + places.held)) / placesPerMinute;
  const at = Date.parse(server_time) + wait;
  if (at > Date.parse(event.offsale_at ?? '')) return <Stat label={label} value="–" note={t('not before the sale ends')} />;
  return <Stat label={label} value={waitWords(wait)} note={wait < DAY / 2 ? t('around {time}', { time: formatTime(at, event.timezone) }) : t('at this rate')} />;
}

function waitWords(wait: number): string {
  if (wait < 90 * MINUTE) return t('in {n} min', { n: Math.max(1, Math.round(wait / MINUTE)) });
  if (wait < 2 * DAY) return t('in {n} h', { n: Math.round(wait / HOUR) });
  return t('in {n} days', { n: Math.round(wait / DAY) });
}

/** Counts down by the server's clock, since the device's may be wrong. */
function Countdown({ until, serverTime }: { until: string; serverTime: string }) {
  const offset = useMemo(() => Date.parse(serverTime) - Date.now(), [serverTime]);
  const [, setTick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => setTick((n) => n + 1), 250);
    return () => clearInterval(timer);
  }, []);
  const left = Math.max(0, Date.parse(until) - Date.now() - offset);
  if (left >= 2 * DAY) return <>{t('{n} days', { n: Math.floor(left / DAY) })}</>;
  const seconds = Math.ceil(left / 1000);
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60].slice(seconds < 3600 ? 1 : 0);
  return <span role="timer">{parts.map((part, i) => String(part).padStart(i ? 2 : 1, '0')).join(':')}</span>;
}
