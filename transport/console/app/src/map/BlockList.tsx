import { LockOpen } from 'lucide-preact';
import { useMemo } from 'preact/hooks';
import type { Load } from '../api/load';
import type { Api } from '../api/types';
import { channelName } from '../counter/names';
import { may } from '../session/caller';
import { formatDateTime, formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { Button, Card, Empty, Loaded, Table, type Column } from '../ui';
import type { Block, House } from './house';
import { KindMark } from './Legend';
import { sectionLabel } from './seats';

/** The most sections that a line names. */
const NAMED = 3;

interface Row {
  block: Block;
  seats: number[];
  where: string;
}

interface Props {
  house: House;
  load: Load<Api['BlockList']>;
  timeZone?: string;
  onSelect(seats: number[]): void;
  onRelease(block: Block, seats: number[]): void;
}

function rowOf({ chart }: House, block: Block): Row {
  const seats = chart.seatsOf(block.seat_ids);
  const sections = [...new Set(seats.map((seat) => chart.section[seat]))];
  const names = sections.slice(0, NAMED).map((section) => sectionLabel(chart, section));
  if (sections.length > NAMED) names.push(t('{n} more', { n: sections.length - NAMED }));
  const areas = (block.areas ?? []).map(({ area_id, quantity }) => plural('{n} place in {area}', '{n} places in {area}', quantity, { area: chart.areas.find(({ id }) => id === area_id)?.label ?? area_id }));
  const ofSeats = seats.length > 0 ? [plural('{n} seat in {sections}', '{n} seats in {sections}', seats.length, { sections: names.join(', ') })] : [];
  return { block, seats, where: [...ofSeats, ...areas].join('; ') };
}

/** Lists what is off general sale, by channel, reason and end. */
export function BlockList({ house, load, timeZone, onSelect, onRelease }: Props) {
  const rows = useMemo(() => load.value?.items.map((block) => rowOf(house, block)) ?? [], [house, load.value]);
  const unsold = ({ block, seats }: Row) => {
    const counts = house.tally(seats);
    return (block.areas ?? []).reduce((sum, { quantity, taken }) => sum + quantity - taken, counts.blocked + counts.channel);
  };
  const nameOf = ({ block, where }: Row) => [block.channel, block.reason].filter(Boolean).join(', ') || where;
  const columns: Column<Row>[] = [
    {
      title: t('Kept as'),
      cell: ({ block: { channel, reason } }) => (
        <>
          <span class="map-kind"><KindMark kind={channel ? 'channel' : 'blocked'} />{channel ? t('Channel {name}', { name: channelName(channel) }) : t('Blocked')}</span>
          {reason && <span class="map-reason">{reason}</span>}
        </>
      ),
    },
    { title: t('Seats and places'), cell: ({ where }) => where, minor: true },
    { title: t('Ends'), cell: ({ block: { until } }) => (until ? formatDateTime(until, timeZone) : <span class="muted">{t('Never')}</span>) },
    { title: t('Unsold'), cell: (row) => formatNumber(unsold(row)), end: true },
    {
      title: t('Actions'),
      end: true,
      cell: (row) => (
        <div class="map-row-actions">
          {row.seats.length > 0 && <Button kind="quiet" aria-label={t('Select {what}', { what: nameOf(row) })} onClick={() => onSelect(row.seats)}>{t('Select')}</Button>}
          {may('run') && <Button kind="quiet" aria-label={t('Release {what}', { what: nameOf(row) })} disabled={unsold(row) === 0} onClick={() => onRelease(row.block, row.seats)}>{t('Release')}</Button>}
        </div>
      ),
    },
  ];
  const empty = <Empty icon={LockOpen} title={house.cancelled.value ? t('Nothing is blocked') : t('Everything is on general sale')}>{may('run') && t('Select seats or standing places to block them, or to keep them for a channel.')}</Empty>;
  return (
    <Card title={t('Blocks and channels')}>
      <div data-revision={house.revision.value}>
        <Loaded load={load}>{() => <Table label={t('Blocks and channels')} columns={columns} rows={rows} rowKey={({ block }) => JSON.stringify([block.channel, block.reason, block.until])} empty={empty} />}</Loaded>
      </div>
    </Card>
  );
}
