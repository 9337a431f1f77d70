/** Disjoint sets. Every item begins in a group of its own. */
export class Groups<T> {
  readonly #parents = new Map<T, T>();

  /** Returns the item that stands for an item's group. */
  of(item: T): T {
    let root = item;
    while (this.#parents.has(root)) root = this.#parents.get(root)!;
    if (root !== item) this.#parents.set(item, root);
    return root;
  }

  /** Reports whether the two were in different groups. */
  unite(a: T, b: T): boolean {
    const [first, second] = [this.of(a), this.of(b)];
    if (first !== second) this.#parents.set(second, first);
    return first !== second;
  }
}

/** Sorts items by a measure, and begins a new group wherever it rises by more than `gap`. */
export function cluster<T>(items: readonly T[], measure: (item: T) => number, gap: number): T[][] {
  const sorted = items.map((item) => ({ item, at: measure(item) })).sort((a, b) => a.at - b.at);
  const groups: T[][] = [];
  sorted.forEach(({ item, at }, i) => (i > 0 && at - sorted[i - 1].at <= gap ? groups.at(-1)!.push(item) : groups.push([item])));
  return groups;
}
