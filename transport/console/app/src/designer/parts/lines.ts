// Flattens the tree of the Parts panel into its visible lines.
import type { Key } from '../model/design';
import type { PartNode } from './nodes';

export interface Line {
  node: PartNode;
  /** From 1. */
  level: number;
  /** Its place among its siblings, from 1, and their number. */
  position: number;
  siblings: number;
  /** The index of its parent's line, or −1. */
  parent: number;
  /** Undefined for a leaf. */
  open: boolean | undefined;
}

/** @param toggled  the ids of the nodes that are not as they begin: floors begin open, and all others closed */
export function linesOf(roots: readonly PartNode[], toggled: ReadonlySet<string>): Line[] {
  const lines: Line[] = [];
  function add(nodes: readonly PartNode[], level: number, parent: number) {
    for (const [i, node] of nodes.entries()) {
      const open = node.children && toggled.has(node.id) !== (node.kind === 'floor');
      lines.push({ node, level, position: i + 1, siblings: nodes.length, parent, open });
      if (open) add(node.children!(), level + 1, lines.length - 1);
    }
  }
  add(roots, 1, -1);
  return lines;
}

/**
 * Returns the keys that a range of lines selects. The two ends count in full. Between them, an expanded node other than an area
 * contributes only its children within the range, and the shapes of sections, rows and areas are skipped.
 */
export function keysBetween(lines: readonly Line[], from: number, to: number): Key[] {
  const range = lines.slice(Math.min(from, to), Math.max(from, to) + 1);
  return range.flatMap(({ node, open, parent }, i) => {
    const isEnd = i === 0 || i === range.length - 1;
    const isShapeOfParent = node.kind === 'drawing' && parent >= 0 && lines[parent].node.kind !== 'drawings';
    return isEnd || !(isShapeOfParent || (open && node.kind !== 'area')) ? node.keys() : [];
  });
}
