import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { Badge } from '../ui';
import type { House, Kind } from './house';

export const KINDS: Kind[] = ['free', 'held', 'sold', 'blocked', 'channel'];

export function kindLabel(kind: Kind, house: House): string {
  return { free: house.cancelled.value ? t('Unsold') : t('Available'), held: t('Held'), sold: t('Sold'), blocked: t('Blocked'), channel: t('In a channel') }[kind];
}

export const freeText = (house: House, free: number, all: number) => (house.cancelled.value ? t('{free} of {all} unsold', { free, all }) : t('{free} of {all} available', { free, all }));

/** The symbol that seats of a kind have on the map. */
export const KindMark = ({ kind }: { kind: Kind }) => <i class={`map-mark map-${kind}`} aria-hidden />;

function States({ house }: { house: House }) {
  const known = house.revision.value > 0 && house.seats.known;
  const counts = house.tally();
  const link = house.link.value;
  return (
    <ul aria-label={t('Seats by state')} data-state={known ? 'ready' : 'loading'}>
      {house.chart.n > 0 && KINDS.map((kind) => <li key={kind}>{kind !== 'free' && <KindMark kind={kind} />}{kindLabel(kind, house)} <strong>{known ? formatNumber(counts[kind]) : '…'}</strong></li>)}
      {link === 'stale' && <li><Badge tone="bad">{t('No connection: the map is out of date')}</Badge></li>}
    </ul>
  );
}

/** Explains the colours, and counts the seats. */
export function Legend({ house, live, heat }: { house: House; live: boolean; heat: boolean }) {
  return (
    <div class="map-legend">
      {heat
        ? <p>{t('Quiet')} <i class="map-heat" aria-hidden /> {t('Contested')}</p>
        : <ul aria-label={t('Categories')}>{house.chart.categories.map(({ name, label, color }) => <li key={name}><i class="map-mark" style={{ backgroundColor: color }} aria-hidden />{label}</li>)}</ul>}
      {live && <States house={house} />}
    </div>
  );
}
