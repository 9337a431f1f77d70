import { plural } from '../../text/t';
import { useEditor } from '../editor';
import { describeProblem, type DesignProblem } from '../problems/problem';
import { showProblem } from '../problems/remedy';

const MAX_LISTED = 8;

/** Lists the first problems in the Publish dialog. A click shows one on the map, and opens the Problems panel. */
export function ProblemList({ problems, onLeave }: { problems: readonly DesignProblem[]; onLeave: () => void }) {
  const editor = useEditor();
  function show(problem: DesignProblem) {
    showProblem(editor, problem);
    editor.showPanel('problems');
    onLeave();
  }
  return (
    <ul class="publish-problems">
      {problems.slice(0, MAX_LISTED).map((problem, i) => <li key={i}><button type="button" class="publish-link" onClick={() => show(problem)}>{describeProblem(problem)}</button></li>)}
      {problems.length > MAX_LISTED && <li><button type="button" class="publish-link" onClick={() => show(problems[MAX_LISTED])}>{plural('{n} more', '{n} more', problems.length - MAX_LISTED)}</button></li>}
    </ul>
  );
}
