// Finds names that a reader could confuse, such as "Stalls" and "stalls.".
import { lookOf } from '../model/looks';

interface Lookalike<T> {
  item: T;
  /** The earlier name. */
  other: string;
  /** An earlier item has exactly this name. */
  same: boolean;
}

/** Returns each item whose name looks like that of an earlier one. Empty names look like none. */
export function lookalikes<T>(items: Iterable<T>, nameOf: (item: T) => string): Lookalike<T>[] {
  const [names, looks] = [new Set<string>(), new Map<string, string>()];
  const found: Lookalike<T>[] = [];
  for (const item of items) {
    const name = nameOf(item);
    if (name === '') continue;
    const [same, seen] = [names.has(name), lookOf(name)];
    if (looks.has(seen)) found.push({ item, other: same ? name : looks.get(seen)!, same });
    else looks.set(seen, name);
    names.add(name);
  }
  return found;
}
