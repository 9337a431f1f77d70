// What the browser keeps between visits. Nothing here is a secret: that is in a cookie which scripts cannot read.
import { BASE } from '../api/base';
import type { Api } from '../api/types';

interface Stored {
  /** The session that this browser has started. The cookie counts only for requests that name it. */
  session: Pick<Api['Session'], 'session_id' | 'key_id'>;
  /** Who was signed in last, so that the door can start without a network. */
  caller: Api['Caller'];
  /** The names of venues, for the same reason. */
  venues: [id: string, name: string][];
}

export const storageKey = (name: keyof Stored) => `usher-console-${name}${BASE}`;

export function stored<K extends keyof Stored>(name: K): Stored[K] | undefined {
  try {
    return JSON.parse(localStorage.getItem(storageKey(name)) ?? 'null') ?? undefined;
  } catch {
    return undefined;
  }
}

export function store<K extends keyof Stored>(name: K, value: Stored[K] | undefined): void {
  if (value) localStorage.setItem(storageKey(name), JSON.stringify(value));
  else localStorage.removeItem(storageKey(name));
}
