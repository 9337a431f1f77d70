import { useEffect, useState } from 'preact/hooks';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Dialog } from '../../ui/Dialog';
import { Notice } from '../../ui/display';
import type { OpenChart } from '../drafts/open';
import { findProblems } from '../problems/find';
import type { Remedies } from './EventChoice';
import { ProblemList } from './ProblemList';
import { Moves, type Move } from './publication';
import { putBack, showPlaces, type Gone } from './Removed';
import { Results, type Published } from './Results';
import type { Review } from './review';
import { ReviewForm, type Entries } from './ReviewForm';
import './publish.css';

interface Props {
  chart: OpenChart;
  open: boolean;
  onOpen: (open: boolean) => void;
  /** Called with the removed places that the map should mark, if any. */
  onGone: (gone: Gone | undefined) => void;
  onPublished?: (published: { chart_id: string; sha256: string }) => void;
}

/** The dialog that publishes a chart. Keep it rendered while it is closed: events go on moving, and it opens again if one fails. */
export function Publishing({ chart, open, onOpen, onGone, onPublished }: Props) {
  const { editor, client, chartId: chart_id } = chart;
  const [entries, setEntries] = useState<Entries>({ choices: new Map(), prices: {}, past: false });
  const [published, setPublished] = useState<Published>();
  const [restorations, setRestorations] = useState(0);
  const running = published?.moves.running.value;

  useEffect(() => {
    if (open || !published || running) return;
    if ([...published.moves.outcomes.peek().values()].some(({ is }) => is !== 'moved')) onOpen(true);
    else setPublished(undefined);
  }, [open, published, running, onOpen]);

  function close() {
    if (!running) setPublished(undefined);
    setRestorations(0);
    onOpen(false);
  }
  async function stored(review: Review, sha256: string, chosen: Move[]) {
    const moves = new Moves(client, { chart_id, chart_sha256: sha256 }, chosen);
    const finished = moves.run();
    setPublished({ review, moves });
    onGone(undefined);
    if (!review.unchanged) editor.status.value = t('The chart is published.');
    await finished;
    // Preselect the failed events for the next review: they are now on an earlier version, which is not chosen by default. Events
    // that a colleague has changed are not preselected, since they may be on their version on purpose.
    const failed = [...moves.outcomes.peek()].filter(([, { is }]) => is === 'failed');
    setEntries((before) => ({ ...before, choices: new Map(failed.map(([{ event }]) => [event.event_id, true])) }));
    if (!review.unchanged) onPublished?.({ chart_id, sha256 });
  }
  const remedies: Remedies = {
    onShow(ids, version) {
      close();
      onGone(showPlaces(editor, ids, version));
    },
    onRestore(version, ids) {
      putBack(editor, version, ids);
      onGone(undefined);
      setPublished(undefined);
      setRestorations(restorations + 1);
    },
  };

  if (!open) return null;
  const design = editor.design.value;
  const problems = published ? [] : findProblems(design);
  const errors = problems.filter(({ severity }) => severity === 'error');
  return (
    <Dialog wide title={t('Publish the chart')} onClose={close}>
      {restorations > 0 && !published && <Notice tone="good">{t('They are back, with their ids. You can undo that in the designer.')}</Notice>}
      {published ? <Results published={published} onReview={() => setPublished(undefined)} onClose={close} {...remedies} /> : errors.length > 0 ? (
        <>
          <Notice tone="bad">
            <strong>{plural('{n} error prevents publishing.', '{n} errors prevent publishing.', errors.length)}</strong>
            <ProblemList problems={errors} onLeave={close} />
          </Notice>
          <div class="row"><Button onClick={close}>{t('Back to the map')}</Button></div>
        </>
      ) : <ReviewForm key={restorations} {...{ chart, design, entries }} warnings={problems} onEntries={setEntries} onStored={stored} onClose={close} {...remedies} />}
    </Dialog>
  );
}
