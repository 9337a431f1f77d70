import { credentials } from './credentials';
import { useLoad, type Load } from './load';

const recent = new Map<string, Promise<unknown>>();
const MAX_AGE = 60_000;

/** Loads something at most once a minute, for the names in a list: many rows share one, and each search brings new rows. */
export function useRecent<T>(name: string, load: () => Promise<T>): Load<T> {
  const key = `${credentials.sessionId} ${name}`;
  return useLoad(() => {
    if (!recent.has(key)) {
      recent.set(key, load());
      setTimeout(() => recent.delete(key), MAX_AGE);
    }
    return recent.get(key) as Promise<T>;
  }, [key]);
}
