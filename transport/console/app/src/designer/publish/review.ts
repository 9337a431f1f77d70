// Finds out what publishing a design would do, before anything is stored.
import type { Client } from '../../api/connect';
import type { Api } from '../../api/types';
import type { OpenChart } from '../drafts/open';
import { LONG_TIMEOUT } from '../drafts/remote';
import type { Version } from '../drafts/versions';
import { toChart, type Chart } from '../model/chart';
import type { Design } from '../model/design';
import { sameJson } from './diff';
import { newCategories, type NewCategory } from './prices';
import type { Trial } from './trial';

/** The most events that the server tries in one dry run. */
const EVENTS_AT_ONCE = 20;

/** An event that could move to the new version, with the result of the server's dry run. */
export interface Candidate {
  event: Api['Event'];
  trial: Trial;
}

/** The events that are on one version. */
export interface Group {
  version: Version;
  categories: NewCategory[];
  candidates: Candidate[];
}

export interface Review {
  design: Design;
  chart: Chart;
  /** The JSON of `chart`. */
  upload: Uint8Array;
  current?: Version;
  /** Whether the chart is the current version already. */
  unchanged: boolean;
  warnings: Api['Warning'][];
  /** The events that are not on this chart yet, by version. The current version comes first. */
  groups: Group[];
}

export const UPLOAD = { headers: { 'Content-Type': 'application/json' }, timeout: LONG_TIMEOUT };

/** The designer publishes no new doubles, so it may accept those that the stored chart has. */
export const keepingDoubles = ({ storedDoubles }: Design) => (storedDoubles ? { allow_duplicate_seats: true } : {});

interface Options {
  /** Whether to list the events that have ended or are cancelled too. */
  past: boolean;
  signal: AbortSignal;
  onProgress: (tried: number, of: number) => void;
}

export async function review(open: OpenChart, design: Design, { past, signal, onProgress }: Options): Promise<Review> {
  const { client, chartId, versions } = open;
  const [current, all] = await Promise.all([open.readCurrent(signal), listEvents(client, chartId, past, signal)]);
  const chart = toChart(design);
  const upload = new TextEncoder().encode(JSON.stringify(chart));
  const { edited, base } = open.work.peek();
  // The hash of the new chart. Unless the chart equals the current version, it comes from the first dry run.
  let sha256 = current && ((!edited && base === current.sha256) || sameJson(chart, current.chart)) ? current.sha256 : undefined;
  let warnings: Api['Warning'][] = [];
  const events = all.filter((event) => event.chart_sha256 !== sha256);
  const trials: Trial[] = [];
  for (let first = 0; first < events.length || sha256 === undefined; first += EVENTS_AT_ONCE) {
    onProgress(first, events.length);
    const event_id = events.slice(first, first + EVENTS_AT_ONCE).map((event) => event.event_id);
    const report = await client.call('PUT', '/v1/charts/{chart_id}', { ...UPLOAD, path: { chart_id: chartId }, query: { ...keepingDoubles(design), dry_run: true, event_id }, body: upload, signal });
    [sha256, warnings] = [sha256 ?? report.sha256, report.warnings];
    trials.push(...(report.moves ?? []));
  }
  const candidates = events.map((event, i) => ({ event, trial: trials[i] })).filter(({ event }) => event.chart_sha256 !== sha256);
  const inUse = [...new Set(candidates.map(({ event }) => event.chart_sha256))].sort((a, b) => Number(b === current?.sha256) - Number(a === current?.sha256));
  const groups: Group[] = [];
  for (const on of inUse) {
    const version = await versions.get(on, signal);
    groups.push({ version, categories: newCategories(version.chart, chart), candidates: candidates.filter(({ event }) => event.chart_sha256 === on) });
  }
  return { design, chart, upload, current, unchanged: sha256 === current?.sha256, warnings, groups };
}

async function listEvents(client: Client, chart_id: string, past: boolean, signal: AbortSignal): Promise<Api['Event'][]> {
  const events: Api['Event'][] = [];
  let after: string | undefined;
  do {
    const page = await client.call('GET', '/v1/events', { query: { chart_id, own: true, status: past ? undefined : 'open', limit: 1000, after }, signal });
    events.push(...page.items);
    after = page.next;
  } while (after);
  return events;
}
