// The contents of charts and drafts.
import { newKey } from '../../../../web/static/client/backoff.js';
import { call, client } from '../api/client';
import type { Api } from '../api/types';
import { usher } from '../api/usher';
import { readDesign } from '../designer/drafts/format';
import { RemoteDraft } from '../designer/drafts/remote';
import { toChart } from '../designer/model/chart';
import type { Design } from '../designer/model/design';
import type { Entry } from './entries';
import type { Subject } from './thumbnails';

export const readVersion = (chartId: string, sha256: string, signal?: AbortSignal) => usher.chart(chartId, { sha256, signal, attempts: 3 }) as Promise<Api['Chart']>;

export async function readDraft(chartId: string, signal?: AbortSignal) {
  const { design, pictures } = await call('GET', '/v1/charts/{chart_id}/draft', { path: { chart_id: chartId }, signal });
  return { design: readDesign(design), pictures };
}

/** Stores the first draft of an id. If there is one, it fails with `draft_changed`. */
export function createDraft(chartId: string, design: Design, pictures: Record<string, string> = {}): Promise<unknown> {
  return new RemoteDraft(client, chartId).save({ design, pictures, edited: true }, { writer: newKey(), serial: 0 }, { withPictures: true });
}

/** Returns the published chart or, if there is none, what the draft would publish. */
export function subjectOf({ chart_id, chart, draft }: Entry): Subject {
  if (chart) return { key: chart.sha256, load: (signal) => readVersion(chart_id, chart.sha256, signal) };
  return { key: `${chart_id} ${draft.revision}`, load: async (signal) => toChart((await readDraft(chart_id, signal)).design) };
}
