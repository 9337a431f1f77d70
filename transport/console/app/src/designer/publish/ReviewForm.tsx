import { useMemo, useState } from 'preact/hooks';
import { UsherError } from '../../api/connect';
import { useLoad } from '../../api/load';
import { plural, t } from '../../text/t';
import { Notice } from '../../ui/display';
import { CheckField } from '../../ui/fields';
import { Form } from '../../ui/Form';
import { Problem } from '../../ui/Problem';
import type { OpenChart } from '../drafts/open';
import type { Design } from '../model/design';
import type { DesignProblem } from '../problems/problem';
import { Changes, type Show } from './Changes';
import { EventChoice, isChosen, type Choices, type Remedies } from './EventChoice';
import { NewPrices } from './NewPrices';
import { needsOf, pricesFor, renamedCategories, type Entered } from './prices';
import { ProblemList } from './ProblemList';
import { publish, type Move } from './publication';
import { review, type Review } from './review';

/** What the user has entered. It is kept while the dialog is closed to show the map. */
export interface Entries {
  choices: Choices;
  prices: Entered;
  /** Whether events that have ended or are cancelled are listed. */
  past: boolean;
}

interface Props extends Remedies {
  chart: OpenChart;
  /** It has no errors. For another design, render the form with another key. */
  design: Design;
  warnings: readonly DesignProblem[];
  entries: Entries;
  onEntries: (entries: Entries) => void;
  onStored: (review: Review, sha256: string, moves: Move[]) => void;
  onClose: () => void;
}

/** Shows what publishing would do, and publishes. */
export function ReviewForm({ chart, design, warnings, entries, onEntries, onStored, onClose, ...remedies }: Props) {
  // Counts the attempts that failed because another editor published first. Each one reloads the review.
  const [overtaken, setOvertaken] = useState(0);
  const [progress, setProgress] = useState({ tried: 0, of: 0 });
  const load = useLoad((signal) => review(chart, design, { past: entries.past, signal, onProgress: (tried, of) => setProgress({ tried, of }) }), [entries.past, overtaken]);
  const found = load.value;
  const chosen = found?.groups.flatMap(({ version, categories, candidates }) =>
    candidates.filter((one) => isChosen(one, found, entries.choices)).map(({ event }) => ({ event, from: version, needs: needsOf(event, categories), renamedCategories: renamedCategories(event, categories) }))) ?? [];
  const staying = (found?.groups.flatMap(({ candidates }) => candidates).filter(({ event }) => event.status === 'open').length ?? 0) - chosen.filter(({ event }) => event.status === 'open').length;

  async function submit() {
    const sha256 = found!.unchanged ? found!.current!.sha256 : await publish(chart, found!);
    if (sha256) onStored(found!, sha256, chosen.map(({ needs, ...move }) => ({ ...move, prices: pricesFor(needs, entries.prices) })));
    else setOvertaken(overtaken + 1);
  }
  const alone = staying > 0 && !found?.unchanged ? t('Publish without moving events') : t('Publish');
  const label = chosen.length === 0 ? alone : found?.unchanged ? plural('Move {n} event', 'Move {n} events', chosen.length) : plural('Publish and move {n} event', 'Publish and move {n} events', chosen.length);
  return (
    <Form submit={label} disabled={!found || (found.unchanged && chosen.length === 0)} onSubmit={submit} onCancel={onClose}>
      {overtaken > 0 && <Notice tone="bad">{t('Nothing was published, because another editor has just replaced the chart. Check the changes again.')}</Notice>}
      {Boolean(load.error) && !load.loading && <Failure error={load.error} onRetry={load.reload} />}
      {!found && load.loading && <p class="loading" role="status">{progress.tried > 0 ? t('Checking events: {done} of {all}…', { done: progress.tried, all: progress.of }) : t('Checking the chart and its events…')}</p>}
      {found && (found.unchanged
        ? <Notice tone="good"><strong>{t('Nothing to publish.')}</strong> {t('The chart is the same as its current version.')}</Notice>
        : <Difference review={found} base={chart.work.peek().base} warnings={warnings} onShow={remedies.onShow} onLeave={onClose} />)}
      {chart.current.value && (
        <div class="publish-part">
          <div class="publish-group-head">
            <h3>{t('Events to move to it')}</h3>
            <CheckField label={t('Include ended and cancelled events')} value={entries.past} onChange={(past) => onEntries({ ...entries, past })} />
          </div>
          {found && <EventChoice review={found} choices={entries.choices} onChoose={(choices) => onEntries({ ...entries, choices })} {...remedies} />}
          {found?.groups.length === 0 && <p class="muted">{t('There is no event to move.')}</p>}
          {staying > 0 && <p class="muted">{plural('{n} event keeps its version, and goes on selling it.', '{n} events keep their versions, and go on selling them.', staying)}</p>}
        </div>
      )}
      <NewPrices needs={chosen.flatMap(({ needs }) => needs)} value={entries.prices} onChange={(prices) => onEntries({ ...entries, prices })} />
    </Form>
  );
}

function Failure({ error, onRetry }: { error: unknown; onRetry: () => void }) {
  if (!(error instanceof UsherError) || !error.problems?.length) return <Problem error={error} onRetry={onRetry} />;
  return <Notice tone="bad">{t('The server does not accept this chart.')}<Remarks remarks={error.problems} /></Notice>;
}

const MOST_REMARKS = 20;

function Remarks({ remarks }: { remarks: readonly { where: string; problem: string }[] }) {
  return <ul class="publish-problems">{remarks.slice(0, MOST_REMARKS).map(({ where, problem }, i) => <li key={i}>{where}: {problem}</li>)}</ul>;
}

function Difference({ review: { chart, current, warnings: remarks }, base, warnings, onShow, onLeave }: { review: Review; base?: string; warnings: readonly DesignProblem[]; onShow: Show; onLeave: () => void }) {
  const from = useMemo(() => current?.chart ?? { ...chart, sections: [], areas: [] }, [current, chart]);
  const count = warnings.length || remarks.length; // the server's would mostly repeat the designer's
  return (
    <>
      {current && current.sha256 !== base && (
        <Notice tone="warn">
          <div class="publish-obstacles">
            <p>{t('Another version has been published since this draft began. The changes below are against that version, so they include undoing what it has changed.')}</p>
            <label class="check"><input type="checkbox" required />{t('Replace that version')}</label>
          </div>
        </Notice>
      )}
      {count > 0 && (
        <Notice tone="warn">
          <strong>{plural('{n} warning', '{n} warnings', count)}</strong>
          {warnings.length > 0 ? <ProblemList problems={warnings} onLeave={onLeave} /> : <Remarks remarks={remarks} />}
        </Notice>
      )}
      <div class="publish-part">
        <h3>{current ? t('Changes since the current version') : t('The first version')}</h3>
        <Changes from={from} to={chart} onShow={onShow} />
      </div>
    </>
  );
}
