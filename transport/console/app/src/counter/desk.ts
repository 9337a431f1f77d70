// Settings of the counter's computer, whoever is signed in: the printer's paper and the till's name. They are in localStorage.
import { signal } from '@preact/signals';
import { caller } from '../session/caller';

function setting<T extends string>(key: string, initial: T) {
  const current = signal((localStorage.getItem(key) ?? initial) as T);
  return {
    get value() {
      return current.value;
    },
    set(value: T) {
      localStorage.setItem(key, (current.value = value));
    },
  };
}

export type Paper = 'sheet' | 'roll';
export const paper = setting<Paper>('usher-console-paper', 'sheet');

/** The name of a till that several people use; '' if the person has their own. */
export const sharedTill = setting<string>('usher-console-till', '');

/** In bytes, as the ledger stores it. */
const LONGEST_NAME = 128;

/** Returns the `seller` of payments and the `by` of payouts at this desk. On a server without keys, nobody has a name. */
export function tillName(): string {
  const name = sharedTill.value || caller.value?.name || 'counter';
  return name.slice(0, new TextEncoder().encodeInto(name, new Uint8Array(LONGEST_NAME)).read);
}
