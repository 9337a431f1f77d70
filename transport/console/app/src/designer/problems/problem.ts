// STUB: its owner replaces this file, and keeps these exports.
import type { Editor } from '../editor';
import type { Key } from '../model/design';

export interface DesignProblem {
  /** An error prevents publishing. */
  severity: 'error' | 'warning';
  /** What to select to show it. */
  keys: readonly Key[];
}

/** Returns the problems of an editor's design as of a moment ago, and renders the component again when they change. */
export function useProblems(_editor: Editor): readonly DesignProblem[] {
  return [];
}
