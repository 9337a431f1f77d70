// Copies of unsaved work in the browser. Each opening of the designer has its own, so that two tabs do not overwrite each other's.
import { createStore, promisifyRequest, type UseStore } from 'idb-keyval';
import { readDesign, writeDesign, type Stamp } from './format';
import type { Local } from './saver';
import type { Work } from './work';

interface Stored extends Omit<Work, 'design'> {
  /** From `writeDesign`. Bytes are stored many times as quickly as an object for each seat. */
  json: Uint8Array;
  stamp: Stamp;
  revision?: string;
  keptAt: number;
}

export interface Copy {
  work: Work;
  stamp: Stamp;
  /** That of the draft which the work continues. */
  revision?: string;
}

/** It opens the database on its first use. */
const copies: UseStore = createStore('usher-designer', 'copies');

export class LocalCopies implements Local {
  /** The key of a copy is this and its writer. */
  readonly #chart: string[];
  /** The writers whose copies this editor replaces. */
  readonly #own = new Set<string>();

  constructor(server: string, chartId: string) {
    this.#chart = [server, chartId];
  }

  /** Takes over the latest copy that can be read and that the server lacks, and removes those that it has. A browser that denies storage has none. */
  async recover(isSaved: (stamp: Stamp) => boolean): Promise<Copy | undefined> {
    const read = async () => copies('readonly', (store) => promisifyRequest<Stored[]>(store.getAll(IDBKeyRange.bound(this.#chart, [...this.#chart, []]))));
    const all = await read().catch((): Stored[] => []);
    const saved = all.filter(({ stamp }) => isSaved(stamp));
    if (saved.length > 0) await this.#replace(saved.map(({ stamp }) => stamp.writer)).catch(() => {});
    for (const { json, stamp, revision, pictures, base, edited } of all.filter((copy) => !saved.includes(copy)).sort((a, b) => b.keptAt - a.keptAt)) {
      try {
        const design = readDesign(JSON.parse(new TextDecoder().decode(json)).design);
        this.#own.add(stamp.writer);
        return { work: { design, pictures, base, edited }, stamp, revision };
      } catch {
        // It stays for the release that has written it.
      }
    }
    return undefined;
  }

  keep({ design, ...rest }: Work, stamp: Stamp, revision: string | undefined): Promise<unknown> {
    return this.#replace(this.#own.add(stamp.writer), { ...rest, json: writeDesign(design, stamp, {}), stamp, revision, keptAt: Date.now() });
  }

  drop(): Promise<unknown> {
    return this.#replace(this.#own);
  }

  async #replace(writers: Iterable<string>, copy?: Stored): Promise<unknown> {
    return copies('readwrite', (store) => {
      for (const writer of writers) store.delete([...this.#chart, writer]);
      if (copy) store.put(copy, [...this.#chart, copy.stamp.writer]);
      store.transaction.commit(); // at once, since the page may be closing
      return promisifyRequest(store.transaction);
    });
  }
}
