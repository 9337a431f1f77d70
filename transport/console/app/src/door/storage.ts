// The door's data in IndexedDB and localStorage. Ticket lists contain guests' names, so they are deleted as soon as they are not
// needed. Scans contain no names.
import { createStore, del, promisifyRequest, set, values } from 'idb-keyval';
import { BASE } from '../api/base';
import type { Api } from '../api/types';
import type { Scan } from './model';

const lists = createStore(`usher-door-lists${BASE}`, 'lists');
const scans = createStore(`usher-door-scans${BASE}`, 'scans');

/** All that the phone has of an event, besides the pages of its list. */
export interface Kit {
  event: Api['Event'];
  keys: Api['TicketKey'][];
  counts?: Api['CheckinCounts'];
  /** The counts have all scans before this time, on the phone's clock. */
  countedAt?: number;
  sectionNames?: Record<string, string>;
  areaNames?: Record<string, string>;
  cancelled?: boolean;
  cursor?: string;
  /** Set once the list is complete. Tickets whose ids sort after it are newer than the list. */
  soldAfter?: string;
  lost?: Api['TicketRange'][];
  /** The list has all changes before this time, on the phone's clock. */
  listedAt?: number;
  /** How far the server's clock is ahead of the phone's, milliseconds. */
  skew?: number;
}

// The pages of an event have the keys [id, 0], [id, 1] and so on. Arrays sort after texts, which are the keys of kits.
const pagesOf = (eventId: string) => IDBKeyRange.bound([eventId, 0], [eventId, Infinity]);

export const readKits = () => lists('readonly', (store) => promisifyRequest<Kit[]>(store.getAll(IDBKeyRange.upperBound([], true))));

export function readList(eventId: string): Promise<[Kit | undefined, string[]]> {
  return lists('readonly', (store) => Promise.all([promisifyRequest<Kit | undefined>(store.get(eventId)), promisifyRequest<string[]>(store.getAll(pagesOf(eventId)))]));
}

/** Another tab has changed or removed the stored list. */
export class ListChanged extends Error {}

/** Stores a kit, and pages from the index `from` on, in one transaction. `cursor` is the one that the stored kit must have. */
export function writeList(kit: Kit, cursor: string | undefined, from: number, pages: string[]): Promise<void> {
  const id = kit.event.event_id;
  return lists('readwrite', async (store) => {
    if ((await promisifyRequest<Kit | undefined>(store.get(id)))?.cursor !== cursor) throw new ListChanged();
    store.delete(IDBKeyRange.bound([id, from], [id, Infinity]));
    pages.forEach((page, i) => store.put(page, [id, from + i]));
    store.put(kit, id);
    await promisifyRequest(store.transaction);
  });
}

export function removeList(eventId: string): Promise<void> {
  return lists('readwrite', (store) => {
    for (const key of [eventId, pagesOf(eventId)]) store.delete(key);
    return promisifyRequest(store.transaction);
  });
}

export const readScans = () => values<Scan>(scans);
export const writeScan = (scan: Scan) => set(scan.key, scan, scans);
export const removeScan = (key: string) => del(key, scans);

type Setting = 'name' | 'camera' | 'sound' | 'used';

/** The phone's settings. A browser that denies storage has none. */
export function setting(name: Setting, value?: string): string {
  try {
    if (value !== undefined) localStorage.setItem(`usher-door-${name}${BASE}`, value);
    return localStorage.getItem(`usher-door-${name}${BASE}`) ?? '';
  } catch {
    return value ?? '';
  }
}
