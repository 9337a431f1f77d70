import { credentials } from './credentials';
import { useLoad, type Load } from './load';

const recent = new Map<string, Promise<unknown>>();
const MAX_AGE = 60_000;

/** Like `useLoad`, but cached for a minute under `name`, so that the rows of a list can share one request. */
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
