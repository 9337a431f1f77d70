// The maps that other screens show.
import { useMemo } from 'preact/hooks';
import { readChart } from '../../../../web/static/event/chart.js';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { usher } from '../api/usher';
import { Loaded } from '../ui';
import { Canvas } from './Canvas';
import { House } from './house';
import { useHeat, useHouse } from './live';

interface Props {
  eventId: string;
  selected?: string[];
  /** Gets the whole selection after a click. Without it the map only shows. */
  onSelect?(seatIds: string[]): void;
  /** Which seats a click can add to the selection; by default any. */
  selectable?: 'any' | 'unsold';
  /** Called for a click on any seat. */
  onSeat?(seatId: string): void;
  /** Called for a click on a standing area. */
  onArea?(areaId: string): void;
  heat?: boolean;
  /** A CSS length. */
  height?: string;
}

/** The live map of an event. */
export function StaffMap(props: Props) {
  const event = useLoad((signal) => call('GET', '/v1/events/{event_id}', { path: { event_id: props.eventId }, signal }), [props.eventId]);
  return <Loaded load={event}>{(loaded) => <EventMap {...props} event={loaded} onEpoch={event.reload} />}</Loaded>;
}

function EventMap({ event, onEpoch, ...props }: Props & { event: Api['Event']; onEpoch: () => void }) {
  return <Loaded load={useHouse(event, onEpoch)}>{(house) => <HouseMap {...props} house={house} timeZone={event.timezone ?? 'UTC'} />}</Loaded>;
}

/** The map of seats that the caller already follows. */
export function HouseMap({ eventId, house, timeZone, selected = [], onSelect, selectable = 'any', onSeat, onArea, heat = false, height }: Props & { house: House; timeZone: string }) {
  const { chart } = house;
  const ids = selected.join('\n'); // callers make a new array for each render, and a new selection repaints the map
  const marked = useMemo(() => new Set(ids ? chart.seatsOf(ids.split('\n')) : []), [chart, ids]);
  useHeat(house, eventId, heat);

  function clicked(seat: number) {
    const id = chart.ids[seat];
    onSeat?.(id);
    if (marked.has(seat)) onSelect?.(selected.filter((other) => other !== id));
    else if (selectable === 'any' || !['held', 'sold'].includes(house.kindOf(seat))) onSelect?.([...selected, id]);
  }
  return <Canvas {...{ house, timeZone, heat, height }} selected={marked} onSeat={clicked} onArea={(area) => onArea?.(chart.areas[area].id)} />;
}

/** A chart without an event: one in Usher's JSON, or a stored one. */
export function ChartView({ chart, chartId, height }: { chart?: object; chartId?: string; height?: string }) {
  return chart ? <GivenChart chart={chart} height={height} /> : <StoredChart chartId={chartId!} height={height} />;
}

function GivenChart({ chart, height }: { chart: object; height?: string }) {
  return <Canvas house={useMemo(() => House.empty(readChart(chart)), [chart])} height={height} />;
}

function StoredChart({ chartId, height }: { chartId: string; height?: string }) {
  const load = useLoad((signal) => usher.chart(chartId, { signal, attempts: 3 }), [chartId]);
  return <Loaded load={load}>{(chart) => <GivenChart chart={chart} height={height} />}</Loaded>;
}
