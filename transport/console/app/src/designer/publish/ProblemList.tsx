import { plural } from '../../text/t';
import { useEditor } from '../editor';
import { describeProblem, type DesignProblem } from '../problems/problem';
import { showProblem } from '../problems/remedy';

const MOST = 8;

/** Each problem leads to the map, with the list of all beside it. */
export function ProblemList({ problems, onLeave }: { problems: readonly DesignProblem[]; onLeave: () => void }) {
  const editor = useEditor();
  function show(problem: DesignProblem) {
    showProblem(editor, problem);
    editor.showPanel('problems');
    onLeave();
  }
  return (
    <ul class="publish-problems">
      {problems.slice(0, MOST).map((problem, i) => <li key={i}><button type="button" class="publish-link" onClick={() => show(problem)}>{describeProblem(problem)}</button></li>)}
      {problems.length > MOST && <li><button type="button" class="publish-link" onClick={() => show(problems[MOST])}>{plural('{n} more', '{n} more', problems.length - MOST)}</button></li>}
    </ul>
  );
}
