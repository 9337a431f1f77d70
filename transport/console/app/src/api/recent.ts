import { UsherError } from './connect';
import { credentials } from './credentials';
import { useLoad, type Load } from './load';

const recent = new Map<string, Promise<unknown>>();
const MAX_AGE = 60_000;

/** Caches a response for a minute under `name`. */
export function recently<T>(name: string, load: () => Promise<T>): Promise<T> {
  const key = `${credentials.sessionId} ${name}`;
  if (!recent.has(key)) {
    const loading = load();
    recent.set(key, loading);
    loading.catch((error: unknown) => (error instanceof UsherError && error.status === 404) || recent.delete(key));
    setTimeout(() => recent.delete(key), MAX_AGE);
  }
  return recent.get(key) as Promise<T>;
}

/** Like `useLoad`, but cached, so that the rows of a list can share one request. */
export const useRecent = <T>(name: string, load: () => Promise<T>): Load<T> => useLoad(() => recently(name, load), [credentials.sessionId, name]);
