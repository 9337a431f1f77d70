// The problems of an open design, as a signal that all components share. The check is debounced, so it does not slow down edits.
import { effect, signal, type ReadonlySignal } from '@preact/signals';
import type { Editor } from '../editor';
import { memo } from '../model/memo';
import { findProblems } from './find';
import type { DesignProblem } from './finding';

export { describeProblem } from './describe';
export type { DesignProblem };

/** How long a design must stay unchanged before it is checked, milliseconds. It is longer than the interval at which a held key repeats. */
const QUIET = 120;

const NONE: readonly DesignProblem[] = [];

/** Rechecks the design after changes, but only while the signal has subscribers. It is undefined until the first check. */
export const problemsOf = memo((editor: Editor): ReadonlySignal<readonly DesignProblem[] | undefined> => {
  let stop: () => void;
  const check = () => {
    const design = editor.design.value;
    const timer = setTimeout(() => (problems.value = findProblems(design)), QUIET);
    return () => clearTimeout(timer);
  };
  const problems = signal<readonly DesignProblem[] | undefined>(undefined, { watched: () => void (stop = effect(check)), unwatched: () => stop() });
  return problems;
});

/**
 * Returns the problems of an editor's design as of a moment ago, and renders the component again when they change. To decide whether a
 * design can be published, call `findProblems`.
 */
export const useProblems = (editor: Editor): readonly DesignProblem[] => problemsOf(editor).value ?? NONE;
