import type { Page } from '../api/load';
import type { Api } from '../api/types';

/** What there is under one id: a published chart, a draft, or both. */
export type Entry = { chart_id: string } & ({ chart: Api['ListedChart']; draft?: Api['Draft'] } | { chart?: undefined; draft: Api['Draft'] });

/**
 * Merges a page of charts and a page of drafts that start after the same id. The result ends at the lower of their cursors, since
 * one list is not known beyond it.
 */
export function mergePages(charts: Page<Api['ListedChart']>, drafts: Page<Api['Draft']>): Page<Entry> {
  const [next] = [charts.next, drafts.next].filter(Boolean).sort();
  const entries = new Map<string, Entry>(drafts.items.map((draft) => [draft.chart_id, { chart_id: draft.chart_id, draft }]));
  for (const chart of charts.items) entries.set(chart.chart_id, { ...entries.get(chart.chart_id), chart_id: chart.chart_id, chart });
  const ids = [...entries.keys()].filter((id) => !next || id <= next).sort();
  return { items: ids.map((id) => entries.get(id)!), next };
}
