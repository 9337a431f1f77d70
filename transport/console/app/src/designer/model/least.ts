/** Returns the first item with the lowest measure. There must be one. */
export function least<T>(items: readonly T[], measure: (item: T) => number): T {
  let [best, lowest] = [items[0], Infinity];
  for (const item of items) {
    const value = measure(item);
    if (value < lowest) [best, lowest] = [item, value];
  }
  return best;
}
