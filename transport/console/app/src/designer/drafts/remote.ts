// The calls that read and write a chart's draft.
import { UsherError, type Client } from '../../api/connect';
import type { Api } from '../../api/types';
import { countSeats } from '../model/design';
import { readStamp, writeDesign, type Stamp } from './format';
import type { Remote } from './saver';
import type { Work } from './work';

/** For a stadium with pictures on a slow line, milliseconds. */
export const LONG_TIMEOUT = 120_000;

/** Returns a handler that turns an error with this code into undefined. */
export const unless = (code: string) => (error: unknown) => (error instanceof UsherError && error.code === code ? undefined : Promise.reject(error));

export class RemoteDraft implements Remote {
  readonly #client;
  readonly #path;

  constructor(client: Client, chartId: string) {
    this.#client = client;
    this.#path = { chart_id: chartId };
  }

  /** It makes one attempt, because a retry should send the work as it is by then. */
  async save({ design, pictures, base, edited }: Work, stamp: Stamp, { revision, withPictures }: { revision?: string; withPictures: boolean }): Promise<string> {
    const around = { if_revision: revision, base_sha256: base, name: design.name, seats: countSeats(design), edited, pictures: withPictures ? pictures : undefined } satisfies Omit<Api['DraftSave'], 'design'>;
    const request = { path: this.#path, body: writeDesign(design, stamp, around), headers: { 'Content-Type': 'application/json' }, attempts: 1, timeout: LONG_TIMEOUT };
    return (await this.#client.call('PUT', '/v1/charts/{chart_id}/draft', request)).revision;
  }

  remove(revision: string): Promise<unknown> {
    return this.#client.call('DELETE', '/v1/charts/{chart_id}/draft', { path: this.#path, query: { if_revision: revision }, attempts: 1 });
  }

  async describe(): Promise<Api['Draft'] | undefined> {
    const { chart_id } = this.#path;
    const { items, next } = await this.#client.call('GET', '/v1/drafts', { query: { q: chart_id }, attempts: 1 });
    return items.find((draft) => draft.chart_id === chart_id) ?? (next ? this.read() : undefined);
  }

  async read(signal?: AbortSignal): Promise<(Api['DraftWithDesign'] & { stamp?: Stamp }) | undefined> {
    const draft = await this.#client.call('GET', '/v1/charts/{chart_id}/draft', { path: this.#path, timeout: LONG_TIMEOUT, signal }).catch(unless('unknown_draft'));
    return draft && { ...draft, stamp: readStamp(draft.design) };
  }
}
