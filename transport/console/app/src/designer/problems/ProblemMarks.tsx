import { useComputed } from '@preact/signals';
import { useMemo } from 'preact/hooks';
import { useEditor, useOverlay } from '../editor';
import { NOTHING } from '../model/selection';
import { marksOf } from './marks';
import { useProblems } from './problem';

/** Marks the problems of the shown floor on the map. During a preview, those of the selection are hidden, since they may be stale. */
export function ProblemMarks() {
  const editor = useEditor();
  const [problems, floor] = [useProblems(editor), editor.floor.value];
  const changing = useComputed(() => (editor.preview.value ? editor.selection.value : NOTHING)).value;
  const overlay = useMemo(() => {
    const shown = problems.filter((problem) => (problem.floor ?? floor) === floor && (changing.size === 0 || !problem.keys.some((key) => changing.has(key))));
    return shown.length > 0 ? marksOf(shown) : undefined;
  }, [problems, floor, changing]);
  useOverlay(overlay);
  return null;
}
