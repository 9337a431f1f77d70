// Finds and lists the caller's charts and drafts.
import { call } from '../api/client';
import type { Page } from '../api/load';
import type { Api } from '../api/types';
import { plural } from '../text/t';
import { mergePages, type Entry } from './entries';

/** These paths have two segments after /charts, because a single one could be a chart's id. */
export const UPLOAD_PATH = '/charts/new/upload';
export const DRAW_PATH = '/charts/new/draw';

type List<T> = (query: { q: string; after?: string; limit: number }) => Promise<Page<T>>;

async function findIn<T extends { chart_id: string }>(list: List<T>, chartId: string): Promise<T | undefined> {
  let after: string | undefined = chartId.slice(0, -1); // the list is sorted by id, and a prefix sorts before the id itself
  while (after !== undefined && after < chartId) {
    const page: Page<T> = await list({ q: chartId, after, limit: 10 });
    const found = page.items.find((item) => item.chart_id === chartId);
    if (found) return found;
    after = page.next;
  }
  return undefined;
}

/** Returns the entry of one of the caller's charts. */
export function findChart(chartId: string, signal?: AbortSignal): Promise<Api['ListedChart'] | undefined> {
  return findIn((query) => call('GET', '/v1/charts', { query, signal }), chartId);
}

/** Returns what the caller has under an id, or null. It reads the lists, because a draft itself can have megabytes. */
export async function findEntry(chartId: string, signal?: AbortSignal): Promise<Entry | null> {
  const [chart, draft] = await Promise.all([findChart(chartId, signal), findIn((query) => call('GET', '/v1/drafts', { query, signal }), chartId)]);
  return chart ? { chart_id: chartId, chart, draft } : draft ? { chart_id: chartId, draft } : null;
}

/** Reads a page of the caller's charts and drafts. */
export async function listEntries(q: string, after: string | undefined, signal: AbortSignal): Promise<Page<Entry>> {
  const query = { q, after, limit: 48 };
  const page = mergePages(...await Promise.all([call('GET', '/v1/charts', { query, signal }), call('GET', '/v1/drafts', { query, signal })]));
  // A search finds a draft without its chart if the draft has another name.
  const complete = async (entry: Entry) => (q && !entry.chart && entry.draft.base_sha256 && (await findEntry(entry.chart_id, signal))) || entry;
  return { ...page, items: await Promise.all(page.items.map(complete)) };
}

export const chartName = (chart: { name?: string; chart_id: string }) => chart.name || chart.chart_id;

export function sizeText({ seats = 0, standing = 0 }: { seats?: number; standing?: number }): string {
  return [seats > 0 && plural('{n} seat', '{n} seats', seats), standing > 0 && plural('{n} standing place', '{n} standing places', standing)].filter(Boolean).join(', ');
}
