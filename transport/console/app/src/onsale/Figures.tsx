import { useEffect, useMemo, useState } from 'preact/hooks';
import type { Api } from '../api/types';
import { isStandalone } from '../events/room';
import { formatDateTime, formatMoney, formatNumber, formatPercent, formatTime } from '../text/format';
import { plural, t } from '../text/t';
import { Stat } from '../ui';
import type { Wanted } from './line';
import { isOver, type Stage } from './stage';

interface Props {
  event: Api['Event'];
  sale: Api['OnSale'];
  stage: Stage;
  summary?: Api['SaleSummary'];
  wanted?: Wanted;
}

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** The large figures, in the order in which a buyer passes them. */
export function Figures(props: Props) {
  const { sale: { room, places }, summary } = props;
  const [revenue, ...inOtherCurrencies] = summary?.revenue ?? [];
  const people = room && <People room={room} demand={props.wanted} />;
  if (isStandalone(props.event)) return <dl class="stats onsale-figures">{people}{props.stage === 'before' && <Outlook {...props} />}</dl>;
  return (
    <dl class="stats onsale-figures">
      {people}
      {room ? <TicketsWanted room={room} demand={props.wanted} /> : (
        <>
          <Stat label={t('Available')} value={formatNumber(places.free)} note={plural('of {n} place', 'of {n} places', places.total)} />
          <Stat label={t('Held')} value={formatNumber(places.held)} note={t('being bought right now')} />
          <Stat label={t('Sold')} value={formatNumber(places.booked)} note={t('{share} of all places', { share: soldShare(places) })} />
        </>
      )}
      <Stat label={t('Tickets per minute')} value={summary ? formatNumber(summary.tickets_last_minute) : '…'} note={summary && plural('in {n} order', 'in {n} orders', summary.bookings_last_minute)} />
      <Stat
        label={t('Revenue')} value={revenue ? formatMoney(revenue) : summary ? '–' : '…'}
        note={inOtherCurrencies.length > 0 ? t('and {amounts}', { amounts: inOtherCurrencies.map(formatMoney).join(', ') }) : plural('{n} order in all', '{n} orders in all', Math.max(props.sale.bookings, summary?.bookings ?? 0))}
      />
      <Outlook {...props} />
    </dl>
  );
}

export const soldShare = ({ booked, total }: Api['OnSalePlaces']) => formatPercent(total && booked / total);

function People({ room, demand }: { room: Api['Room']; demand?: Wanted }) {
  const inside = room.admitted + room.in_shop;
  const full = inside >= room.max_active && room.waiting > 0;
  const waiting = room.in_lobby + room.waiting - (room.deferred ?? 0); // deferred guests have a notice of their own
  const wait = demand?.wait_seconds;
  return (
    <>
      {room.phase === 'line'
        ? <Stat label={t('In line')} value={formatNumber(waiting)} note={t('{n} gave up in 60 s', { n: room.gave_up_last_minute })} />
        : <Stat label={t('In the lobby')} value={formatNumber(waiting)} note={t('waiting for the draw')} />}
      <Stat
        label={t('Wait at the back')} value={waiting === 0 ? t('None') : wait ? spanWords(wait) : '–'}
        note={waiting > 0 && (room.state === 'paused' || room.state === 'closed') ? t('nobody is admitted') : room.phase === 'before' ? t('after the opening') : t('{n} admitted in 60 s', { n: room.admitted_last_minute })}
      />
      <Stat label={t('Inside')} value={formatNumber(inside)} note={full ? t('full, so the line waits') : t('of at most {n}', { n: room.max_active })} tone={full ? 'warn' : undefined} />
    </>
  );
}

function TicketsWanted({ room, demand }: { room: Api['Room']; demand?: Wanted }) {
  return (
    <Stat
      label={t('Tickets wanted')} value={demand ? `${demand.tickets ? '~' : ''}${formatNumber(demand.tickets)}` : '…'} tone={demand && demand.tickets > demand.places_left ? 'warn' : undefined}
      note={demand && leftWords(demand, room.events.length > 1)}
    />
  );
}

function leftWords({ tickets, places_left: n }: Wanted, shared: boolean): string {
  if (tickets > n) return shared ? t('only {n} left on all dates', { n }) : t('only {n} left', { n });
  return shared ? t('of {n} left on all dates', { n }) : t('of {n} left', { n });
}

/** Words a range of seconds. */
function spanWords({ low, high }: { low: number; high: number }): string {
  if (high <= 60) return t('< 1 min');
  const range = (unit: number) => ({ n: [...new Set([low, high].map((seconds) => formatNumber(Math.max(1, Math.round(seconds / unit)))))].join('–') });
  return low < 5400 ? t('{n} min', range(60)) : t('{n} h', range(3600));
}

/** The countdown before the sale, then the expected sell-out, and at last the result. */
function Outlook({ event, sale, stage, summary }: Props) {
  const { places, server_time } = sale;
  const label = t('Expected sell-out');
  if (stage === 'before') {
    const { opens_at = '', channel } = sale.room ?? {};
    const presale = channel && Date.parse(opens_at) > Date.parse(server_time);
    const opens = presale ? opens_at : event.onsale_at!;
    const what = presale ? t('Presale opens in') : event.presale_at ? t('General sale in') : t('Sale opens in');
    return <Stat label={what} value={<Countdown until={opens} serverTime={server_time} />} note={formatDateTime(opens, event.timezone)} />;
  }
  if (isOver(stage)) return <Stat label={label} value="–" note={t('the sale is over')} />;
  if (stage === 'all-held') return <Stat label={label} value={t('Any moment')} note={plural('the last place is held', 'the last {n} places are held', places.held)} />;
  if (stage === 'sold-out') {
    const note = places.blocked > 0 ? plural('{n} place is blocked', '{n} places are blocked', places.blocked) : t('every place is sold');
    return <Stat label={label} value={places.booked > 0 ? t('Sold out') : '–'} tone="good" note={note} />;
  }
  if (!summary) return <Stat label={label} value="…" />;
  if (!summary.sell_out_seconds) {
    const { demand, tickets_last_minute } = summary;
    const why = demand && demand.tickets < demand.places_left ? t('not with this line') : tickets_last_minute > 0 ? t('too early to tell') : t('no sales right now');
    return <Stat label={label} value="–" note={why} />;
  }
  const wait = 1000 * summary.sell_out_seconds;
  const at = Date.parse(server_time) + wait;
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
