// The Problems panel, which lists the design's errors and warnings.
import { ArrowRight, CircleCheck, OctagonX, Trash2, TriangleAlert } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Empty } from '../../ui/display';
import { useId } from '../../ui/id';
import { useEditor } from '../editor';
import { whatIs, whereIs } from './describe';
import { problemsOf, type DesignProblem } from './problem';
import { panelFor, removeEmptySection, showProblem } from './remedy';
import './problems.css';

/** How many problems are listed at first, and how many more on request. */
const PAGE = 50;

export function Problems() {
  const problems = problemsOf(useEditor()).value;
  if (!problems) return <p class="muted">{t('Checking the chart…')}</p>;
  if (problems.length === 0) return <Empty icon={CircleCheck} title={t('No problems')}>{t('The chart is ready to be published.')}</Empty>;
  const [errors, warnings] = ['error', 'warning'].map((severity) => problems.filter((problem) => problem.severity === severity));
  return (
    <>
      {errors.length > 0 && <Group title={plural('{n} error', '{n} errors', errors.length)} hint={t('Errors prevent publishing.')} problems={errors} />}
      {warnings.length > 0 && <Group title={plural('{n} warning', '{n} warnings', warnings.length)} hint={t('You can publish the chart with warnings.')} problems={warnings} />}
    </>
  );
}

function Group({ title, hint, problems }: { title: string; hint: string; problems: readonly DesignProblem[] }) {
  const [listed, setListed] = useState(PAGE);
  const id = useId();
  return (
    <section class="designer-group" aria-labelledby={id}>
      <h2 id={id}>{title}</h2>
      <small class="muted">{hint}</small>
      <ul class="designer-problems">
        {problems.slice(0, listed).map((problem, i) => <Entry key={i} problem={problem} />)}
      </ul>
      {problems.length > listed && <Button onClick={() => setListed(listed + PAGE)}>{t('Show more')}</Button>}
    </section>
  );
}

/** A click on the text shows the problem on the map. If it has no place there, the click opens the panel that fixes it. */
function Entry({ problem }: { problem: DesignProblem }) {
  const editor = useEditor();
  const id = useId();
  const panel = panelFor(problem);
  const Icon = problem.severity === 'error' ? OctagonX : TriangleAlert;

  /** Wraps an action that removes this entry. It first moves the focus to the panel, so that the focus is not lost. */
  const leaving = (act: () => void) => ({ currentTarget }: Event) => {
    (currentTarget as HTMLElement).closest<HTMLElement>('[role=tabpanel]')?.focus();
    act();
  };
  const fix = leaving(() => {
    showProblem(editor, problem);
    editor.showPanel(panel);
  });
  const removeSection = leaving(() => editor.edit(t('Delete'), (design) => removeEmptySection(design, problem.name)));
  const isEmpty = problem.kind === 'empty-section';
  const label = { edit: t('Fix in Edit'), label: t('Fix in Label'), paint: t('Fix in Paint') }[panel];
  return (
    <li data-severity={problem.severity}>
      <button type="button" id={id} class="designer-problem" onClick={problem.keys.length > 0 || isEmpty ? () => showProblem(editor, problem) : fix}>
        <Icon size={18} aria-hidden />
        <span><strong>{whereIs(problem)}</strong> {whatIs(problem)}</span>
      </button>
      {isEmpty
        ? <Button kind="quiet" icon={Trash2} aria-describedby={id} onClick={removeSection}>{t('Delete the section')}</Button>
        : <Button kind="quiet" icon={ArrowRight} aria-describedby={id} onClick={fix}>{label}</Button>}
    </li>
  );
}
