// The prices that an event needs on another chart. The server rejects a move that leaves a category without one.
import type { Api } from '../../api/types';
import { entry } from '../../events/patch';
import { placesOf } from './places';

export interface NewCategory {
  name: string;
  label: string;
  /** The category that it replaces, if it has only been renamed. */
  formerly?: string;
}

/** Returns the categories that have seats or places in `after`, and had none in `before`. */
export function newCategories(before: Api['Chart'], after: Api['Chart'], renamedIds: Record<string, string> = {}): NewCategory[] {
  const [old, next] = [placesOf(before), placesOf(after)];
  const [was, is] = [old, next].map((places) => new Set(Array.from(places.values(), ({ category }) => category)));
  const sources = new Map([...is].filter((name) => !was.has(name)).map((name) => [name, new Set<string>()]));
  for (const { id, category } of old.values()) sources.get(next.get(entry(renamedIds, id) ?? id)?.category ?? '')?.add(category);
  const successors = (former: string) => [...sources.values()].filter((from) => from.has(former)).length;
  return Array.from(sources, ([name, from]) => {
    const [formerly] = from;
    const renamed = from.size === 1 && !is.has(formerly) && successors(formerly) === 1;
    return { name, label: after.categories?.find((category) => category.name === name)?.display_name || name, ...(renamed && { formerly }) };
  });
}

export interface Need extends NewCategory {
  currency: string;
  /** Whether the former category has a price, which the server carries over unless another is entered. */
  carried: boolean;
}

/** An event that has no prices needs none, unless a currency is given for it. */
export function needsOf({ prices }: Pick<Api['Event'], 'prices'>, categories: readonly NewCategory[], otherwise?: string): Need[] {
  const currency = Object.values(prices ?? {})[0]?.currency ?? otherwise;
  if (!currency) return [];
  return categories.filter(({ name }) => !entry(prices, name)).map((category) => ({ ...category, currency, carried: Boolean(entry(prices, category.formerly ?? '')) }));
}

/** Amounts in minor units, by `keyOf`. */
export type Entered = Record<string, number>;

export const keyOf = ({ currency, name }: Need) => `${currency} ${name}`;

export function pricesFor(needs: readonly Need[], entered: Entered): Api['Prices'] {
  return Object.fromEntries(needs.flatMap((need) => {
    const amount = entry(entered, keyOf(need));
    return amount === undefined ? [] : [[need.name, { amount, currency: need.currency }]];
  }));
}

/** Returns a move's `renamed_categories`, if there are any. An event that already has a price for the new name keeps that. */
export function renamedCategories({ prices }: Pick<Api['Event'], 'prices'>, categories: readonly NewCategory[]): Record<string, string> | undefined {
  const pairs = categories.flatMap(({ name, formerly }) => (formerly === undefined || entry(prices, name) ? [] : [[formerly, name]]));
  return pairs.length > 0 ? Object.fromEntries(pairs) : undefined;
}
