// JSON merge patches (RFC 7396). A form sends only what the person has changed, so it cannot lose settings that it does not show.

export type Patch = Record<string, unknown>;

const isObject = (value: unknown): value is Patch => typeof value === 'object' && value !== null && !Array.isArray(value);

export const isMoney = (value: unknown): value is { amount: number; currency: string } => isObject(value) && typeof value.amount === 'number' && typeof value.currency === 'string';

/** Reports whether `clash` compares a value field by field. Money and arrays are compared as a whole. */
const hasParts = (value: unknown): value is Patch => isObject(value) && !isMoney(value);

/** Reads an entry whose key is a user's text, which may be "constructor". */
export const entry = <T>(map: Record<string, T> | undefined, key: string) => (map && Object.hasOwn(map, key) ? map[key] : undefined);

/** Returns a copy of a map with an entry set, or removed if the value is undefined. */
export function withEntry<T>(map: Record<string, T> | undefined, key: string, value: T | undefined): Record<string, T> {
  return Object.fromEntries(Object.entries({ ...map, [key]: value }).filter((pair): pair is [string, T] => pair[1] !== undefined));
}

export function mapValues<T, U>(map: Record<string, T> | undefined, change: (value: T, key: string) => U): Record<string, U> {
  return Object.fromEntries(Object.entries(map ?? {}).map(([key, value]) => [key, change(value, key)]));
}

export const isEmpty = (map: object | undefined) => Object.keys(map ?? {}).length === 0;

const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/** Returns the patch that makes `after` of `before`. An amount always goes with its currency. */
export function diff(before: object, after: object): Patch {
  const changes: [string, unknown][] = [];
  for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const [was, is] = [entry(before as Patch, key), entry(after as Patch, key)];
    if (isObject(is)) {
      const inner = diff(isObject(was) ? was : {}, is);
      if (!isObject(was) || !isEmpty(inner)) changes.push([key, isMoney(is) ? { amount: is.amount, currency: is.currency, ...inner } : inner]);
    } else if (!same(was, is)) {
      changes.push([key, is ?? null]);
    }
  }
  return Object.fromEntries(changes);
}

export function apply<T extends object>(target: T, patch: Patch): T {
  let result = target as Patch;
  for (const [key, change] of Object.entries(patch)) {
    const was = entry(result, key);
    result = withEntry<unknown>(result, key, isObject(change) ? apply(isObject(was) ? was : {}, change) : (change ?? undefined));
  }
  return result as T;
}

/** Combines two patches. Unlike `apply`, it keeps their nulls. */
export function merged(first: Patch, second: Patch): Patch {
  return { ...first, ...mapValues(second, (change, key) => (isObject(change) && isObject(entry(first, key)) ? merged(first[key] as Patch, change) : change)) };
}

/** Returns the patch that sets what a value has at a path, or removes it if it has nothing there. */
export function patchAt(value: object | undefined, [key, ...rest]: string[]): Patch {
  const inner = entry(value as Patch, key);
  return { [key]: rest.length > 0 ? patchAt(inner as Patch, rest) : (inner ?? null) };
}

/** Reports whether two patches of one value set something differently. */
export function clash(mine: Patch, theirs: Patch): boolean {
  return Object.entries(mine).some(([key, change]) => {
    const other = entry(theirs, key);
    return other !== undefined && (hasParts(change) && hasParts(other) ? clash(change, other) : !same(change, other));
  });
}
