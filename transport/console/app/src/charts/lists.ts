import { call } from '../api/client';
import type { Api } from '../api/types';
import { plural } from '../text/t';

/** It has two segments, because any single one could be a chart's id. */
export const UPLOAD_PATH = '/charts/new/upload';

/** Returns the entry of one of the caller's charts. */
export async function findChart(chartId: string, signal: AbortSignal): Promise<Api['ListedChart'] | undefined> {
  let after: string | undefined = chartId.slice(0, -1); // the list is sorted by id
  while (after !== undefined && after < chartId) {
    const page: Api['ChartPage'] = await call('GET', '/v1/charts', { query: { q: chartId, after, limit: 10 }, signal });
    const found = page.items.find((chart) => chart.chart_id === chartId);
    if (found) return found;
    after = page.next;
  }
  return undefined;
}

export const chartName = (chart: { name?: string; chart_id: string }) => chart.name || chart.chart_id;

export function sizeText({ seats = 0, standing = 0 }: { seats?: number; standing?: number }): string {
  return [seats > 0 && plural('{n} seat', '{n} seats', seats), standing > 0 && plural('{n} standing place', '{n} standing places', standing)].filter(Boolean).join(', ');
}
