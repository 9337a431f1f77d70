// Finds parts by the words of their labels, from the outside in: "stalls b 12", "row B seat 12" and "B12" all find that seat.
import type { PartNode } from './nodes';

export const MOST_FOUND = 500;

const wordsOf = (text: string): string[] => text.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase().match(/\p{L}+|\p{N}+/gu) ?? [];

/** Returns the outermost parts that match, at most MOST_FOUND, with the labels of their ancestors as their details. A seat or an area is also found by its id. */
export function search(roots: readonly PartNode[], query: string): PartNode[] {
  const [words, id] = [wordsOf(query), query.trim()];
  // Numbers and single letters are names of their own, so seat 1 is not seat 12, and row A is not the Arena.
  const matches = (word: string, own: string) => own === word || (/^\p{L}{2}/u.test(word) && own.startsWith(word));
  const known = Array.from(words, () => new Map<string, number>());

  /** Returns the index of the first word, from `at`, that a label does not account for. */
  function advance(label: string, at: number): number {
    if (!known[at].has(label)) {
      let next = at;
      for (const own of wordsOf(label)) if (next < words.length && matches(words[next], own)) next++;
      known[at].set(label, next);
    }
    return known[at].get(label)!;
  }

  const found: PartNode[] = [];
  function visit(nodes: readonly PartNode[], at: number, path: readonly string[]) {
    for (const node of nodes) {
      if (found.length === MOST_FOUND) return;
      const next = words.length > 0 ? advance(node.kind === 'drawing' ? `${node.label} ${node.detail ?? ''}` : node.label, at) : -1;
      if (next === words.length || node.id === id) found.push(path.length > 0 ? { ...node, detail: path.join(', ') } : node);
      else if (node.children) visit(node.children(), next, [...path, node.label]);
    }
  }
  visit(roots, 0, []);
  return found;
}
