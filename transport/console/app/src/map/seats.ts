// An event's chart, and the names of its seats for people.
import { readChart, type Chart } from '../../../../web/static/event/chart.js';
import { useLoad, type Load } from '../api/load';
import type { Api } from '../api/types';
import { usher } from '../api/usher';
import { t } from '../text/t';

export type { Chart };

export interface NamedChart {
  /** The chart as the renderer reads it: arrays with one entry for each seat. */
  chart: Chart;
  /** Returns "Stalls, row A, seat 3", or the id of a seat that the chart does not have. */
  label(seatId: string): string;
  /** Returns the name of a standing area, or the id of one that the chart does not have. */
  areaLabel(areaId: string): string;
}

/** Returns "row A" or "table 7"; '' for a row without a name. */
export function rowLabel(chart: Chart, row: number): string {
  const { name, kind } = chart.rows[row];
  if (!name) return '';
  if (kind === 'table') return t('table {name}', { name });
  if (kind === 'booth') return t('booth {name}', { name });
  return kind === 'box' ? t('box {name}', { name }) : t('row {name}', { name });
}

export const sectionLabel = (chart: Chart, section: number) => chart.sections[section].label || chart.sections[section].name;

export function seatLabel(chart: Chart, seat: number): string {
  const parts = [chart.sections[chart.section[seat]].label, rowLabel(chart, chart.row[seat]), t('seat {number}', { number: chart.numbers[seat] || chart.ids[seat] })];
  return parts.filter(Boolean).join(', ');
}

function named(chart: Chart): NamedChart {
  return {
    chart,
    label: (seatId) => (chart.indexOf(seatId) < 0 ? seatId : seatLabel(chart, chart.indexOf(seatId))),
    areaLabel: (areaId) => chart.areas.find(({ id }) => id === areaId)?.label ?? areaId,
  };
}

/** The charts that were used last, by their hashes. Reading a stadium takes too long to do it for each tab. */
const recent = new Map<string, Promise<NamedChart>>();
const MAX_CACHED = 4;

type Charted = Pick<Api['Event'], 'chart_id' | 'chart_sha256'>;

export function loadChart({ chart_id, chart_sha256 }: Charted): Promise<NamedChart> {
  if (!chart_id) return Promise.resolve(named(readChart({}))); // a stock has none
  const key = `${chart_id} ${chart_sha256}`;
  const loading = recent.get(key) ?? usher.chart(chart_id, { sha256: chart_sha256, attempts: 3 }).then((json) => named(readChart(json)));
  recent.delete(key);
  recent.set(key, loading);
  if (recent.size > MAX_CACHED) recent.delete(recent.keys().next().value!);
  loading.catch(() => recent.delete(key));
  return loading;
}

/** Loads the chart of an event. Without an event it keeps loading. */
export function useChart(event: Charted | undefined): Load<NamedChart> {
  return useLoad(() => (event ? loadChart(event) : new Promise<never>(() => {})), [event?.chart_id, event?.chart_sha256]);
}
