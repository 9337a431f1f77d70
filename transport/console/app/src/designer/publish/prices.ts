// The prices that an event needs on another chart. The server sells the seats of a category without one for nothing.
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
  return Array.from(sources, ([name, from]) => {
    const [formerly] = from;
    return { name, label: after.categories?.find((category) => category.name === name)?.display_name || name, ...(from.size === 1 && !is.has(formerly) && { formerly }) };
  });
}

export interface Need extends NewCategory {
  currency: string;
  /** The event's price of the former category, which it keeps unless another is entered. */
  fallback?: Api['Money'];
}

/** An event that has no prices needs none, unless a currency is given for it. */
export function needsOf({ prices }: Pick<Api['Event'], 'prices'>, categories: readonly NewCategory[], otherwise?: string): Need[] {
  const currency = Object.values(prices ?? {})[0]?.currency ?? otherwise;
  if (!currency) return [];
  return categories.filter(({ name }) => !entry(prices, name)).map((category) => ({ ...category, currency, fallback: entry(prices, category.formerly ?? '') }));
}

/** Amounts in minor units, by `keyOf`. */
export type Entered = Record<string, number>;

export const keyOf = ({ currency, name }: Need) => `${currency} ${name}`;

export function pricesFor(needs: readonly Need[], entered: Entered): Api['Prices'] {
  return Object.fromEntries(needs.flatMap((need) => {
    const amount = entry(entered, keyOf(need));
    const price = amount === undefined ? need.fallback : { amount, currency: need.currency };
    return price ? [[need.name, price]] : [];
  }));
}
