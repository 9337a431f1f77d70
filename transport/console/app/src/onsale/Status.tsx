import { UsherError } from '../api/client';
import type { Api } from '../api/types';
import { runningPresales } from '../events/channels';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { Badge, explain, Notice } from '../ui';
import { isOver, type Stage } from './stage';

interface Props {
  event: Api['Event'];
  sale: Api['OnSale'];
  stage: Stage;
  outdated: boolean;
}

/** Says in one line what the waiting room is doing. */
export function Status({ event, sale: { room, server_time }, stage, outdated }: Props) {
  const [headline, detail] = wordsOf(event, room, stage, runningPresales(event, Date.parse(server_time)));
  return (
    <p class="onsale-status">
      {outdated ? <Badge tone="bad">{t('Out of date')}</Badge> : <Badge tone="good"><i class="onsale-dot" aria-hidden />{t('Live')}</Badge>}
      <strong data-halted={room?.state === 'paused' || room?.state === 'closed' || undefined}>{headline}</strong>
      <span class="muted">{detail}</span>
      {room?.limited_by && !isOver(stage) && <LimitedBy cause={room.limited_by} promised={room.promised} />}
      {room && room.events.length > 1 && <Badge tone="info">{plural('One queue for {n} date', 'One queue for {n} dates', room.events.length)}</Badge>}
    </p>
  );
}

function LimitedBy({ cause, promised = 0 }: { cause: NonNullable<Api['Room']['limited_by']>; promised?: number }) {
  const words = {
    max_active: t('Limited by the people inside'),
    new_per_minute: t('Limited by admissions per minute'),
    guarantee: t('Limited by the guarantee: {n} promised', { n: promised }),
    ramp_up: t('Speeding up'),
    usher: t('Limited by this server'),
    payments: t('Limited by slow payments'),
    shop: t('Limited by your shop'),
  };
  return <Badge tone={['usher', 'payments', 'shop'].includes(cause) ? 'warn' : 'info'}>{words[cause]}</Badge>;
}

function wordsOf(event: Api['Event'], room: Api['Room'] | undefined, stage: Stage, presales: string[]): [headline: string, detail?: string] {
  if (stage === 'cancelled') return [t('The event is cancelled')];
  if (stage === 'ended') return [t('The sale has ended')];
  const presale = presales.length > 0 && !room?.channel && t('Presale for {name}', { name: presales.join(', ') });
  if (!room) {
    const opens = stage === 'before' && t('Opens on {time}', { time: formatDateTime(event.onsale_at!, event.timezone) });
    return [presale || opens || (stage === 'selling' ? t('On sale') : t('No places are available')), t('This event has no waiting room.')];
  }
  const told = room.reason && t('Buyers see: “{reason}”', { reason: room.reason });
  if (room.state === 'paused') return [t('Admissions are paused'), told];
  if (room.state === 'closed') return [t('The waiting room is closed'), told];
  const values = { pace: room.pace, most: room.new_per_minute, inside: room.max_active };
  const pace = room.pace < room.new_per_minute
    ? t('Automatically {pace} of {most} a minute, at most {inside} inside', values)
    : t('Up to {pace} a minute, at most {inside} inside', values);
  if (presale && room.phase === 'before' && room.state === 'open') return [presale, t('This line waits for the general sale.')];
  if (room.phase === 'before') return [room.state === 'draining' ? t('Nobody new can join') : t('Waiting for the sale to open'), pace];
  if (room.phase === 'drawing') return [t('Drawing the order of the line'), pace];
  if (room.channel && stage === 'before' && room.events.length === 1 && !presales.includes(room.channel)) return [t('The presale is not running')];
  if (!room.channel && stage !== 'selling' && room.events.length === 1) return [t('No places are available'), t('People keep their place in line, in case some come back.')];
  return [room.state === 'draining' ? t('Admitting, but nobody new can join') : t('Admitting'), pace];
}

/** Says how old the figures are, and why. */
export function Outdated({ sale, error, timeZone }: { sale: Api['OnSale']; error: unknown; timeZone?: string }) {
  const asOf = new Date(Date.parse(sale.server_time) - 1000 * (sale.stale_seconds ?? 0));
  // Rounded to ten seconds, since both parts of the difference move, and screen readers repeat a notice that changes.
  asOf.setSeconds(10 * Math.floor(asOf.getSeconds() / 10), 0);
  return (
    <Notice tone="warn">
      <strong>{t('These figures are from {time}.', { time: asOf.toLocaleTimeString(undefined, { timeZone }) })}</strong>{' '}
      {causeOf(error)} {t('The screen keeps trying.')}
    </Notice>
  );
}

function causeOf(error: unknown): string {
  if (!error) return t('This server has lost contact with the others.');
  return error instanceof UsherError && error.status === 0 ? t('The server does not respond.') : explain(error);
}
