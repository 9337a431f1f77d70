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
  /** The revision of the server's draft that the work is based on. */
  revision?: string;
}

/** It opens the database on its first use. */
const copies: UseStore = createStore('usher-designer', 'copies');

export class LocalCopies implements Local {
  /** The key prefix. A full key is [server, chart id, writer, serial], so one range covers a writer's copies up to a stamp. */
  readonly #chart: string[];
  /** By writer, the latest copy that this editor replaces. A writer whose copy it has recovered may still be at work in another tab. */
  readonly #own = new Map<string, Stamp>();

  constructor(server: string, chartId: string) {
    this.#chart = [server, chartId];
  }

  /**
   * Returns the newest readable copy that the server does not have, and deletes the copies that the server has. It returns
   * undefined if there is none, or if the browser denies storage.
   */
  async recover(isSaved: (stamp: Stamp) => boolean): Promise<Copy | undefined> {
    const read = async () => copies('readonly', (store) => promisifyRequest<Stored[]>(store.getAll(IDBKeyRange.bound(this.#chart, [...this.#chart, []]))));
    const all = await read().catch((): Stored[] => []);
    const saved = all.filter(({ stamp }) => isSaved(stamp));
    if (saved.length > 0) await this.#replace(saved.map(({ stamp }) => stamp)).catch(() => {});
    for (const { json, stamp, revision, pictures, base, edited } of all.filter((copy) => !saved.includes(copy)).sort((a, b) => b.keptAt - a.keptAt)) {
      try {
        const design = readDesign(JSON.parse(new TextDecoder().decode(json)).design);
        this.#own.set(stamp.writer, stamp);
        return { work: { design, pictures, base, edited }, stamp, revision };
      } catch {
        // An unreadable copy is kept for the release that wrote it.
      }
    }
    return undefined;
  }

  keep({ design, ...rest }: Work, stamp: Stamp, revision: string | undefined): Promise<unknown> {
    return this.#replace(this.#own.set(stamp.writer, stamp).values(), { ...rest, json: writeDesign(design, stamp, {}), stamp, revision, keptAt: Date.now() });
  }

  drop(): Promise<unknown> {
    return this.#replace(this.#own.values());
  }

  async #replace([...stamps]: Iterable<Stamp>, copy?: Stored): Promise<unknown> {
    const keyOf = ({ writer, serial }: Stamp) => [...this.#chart, writer, serial];
    return copies('readwrite', (store) => {
      for (const stamp of stamps) store.delete(IDBKeyRange.bound([...this.#chart, stamp.writer], keyOf(stamp)));
      if (copy) store.put(copy, keyOf(copy.stamp));
      store.transaction.commit(); // at once, since the page may be closing
      return promisifyRequest(store.transaction);
    });
  }
}
