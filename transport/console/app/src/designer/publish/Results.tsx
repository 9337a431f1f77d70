import { useEffect, useRef } from 'preact/hooks';
import { Warnings } from '../../events/Warnings';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Badge, Notice } from '../../ui/display';
import { Problem } from '../../ui/Problem';
import { eventText, RemedyButtons, type Remedies } from './EventChoice';
import { withLabels } from './losses';
import { Obstacles } from './Obstacles';
import { dropsSettings, type Moves } from './publication';
import type { Review } from './review';
import { trialOf } from './trial';

export interface Published {
  review: Review;
  moves: Moves;
}

/** Reports that a chart is published, and how the move of each event has ended. */
export function Results({ published: { review, moves }, onReview, onClose, ...remedies }: Remedies & { published: Published; onReview: () => void; onClose: () => void }) {
  const running = moves.running.value;
  const outcomes = [...moves.outcomes.value];
  const [moved, failed, changed] = (['moved', 'failed', 'changed'] as const).map((is) => outcomes.filter(([, outcome]) => outcome.is === is));
  const left = [...failed, ...changed];
  const ordered = running ? outcomes : [...left, ...moved];
  const actions = useRef<HTMLDivElement>(null);
  useEffect(() => actions.current!.querySelector('button')!.focus({ preventScroll: true }), []); // the button that had the focus is gone
  return (
    <>
      <Notice tone={running ? 'info' : left.length > 0 ? 'warn' : 'good'}>
        {!review.unchanged && <strong>{t('The chart is published.')} </strong>}
        {outcomes.length === 0 && t('New events get this version.')}
        {running && t('Moving events: {done} of {all}…', { done: moved.length + left.length, all: outcomes.length })}
        {!running && moved.length > 0 && `${plural('{n} event has moved to it.', '{n} events have moved to it.', moved.length)} `}
        {!running && left.length > 0 && plural('{n} event has not moved, and goes on selling its earlier version.', '{n} events have not moved, and go on selling their earlier versions.', left.length)}
      </Notice>
      {outcomes.length > 0 && (
        <ul class="publish-events">
          {ordered.map(([move, outcome]) => {
            const { event, from } = move;
            const trial = outcome.is === 'failed' ? trialOf(outcome.error) : undefined;
            return (
              <li key={event.event_id}>
                <div class="publish-event">
                  {eventText(event)}
                  {outcome.is === 'moved' ? <Badge tone="good">{t('Moved')}</Badge> : outcome.is !== 'waiting' ? <Badge tone="bad">{t('Not moved')}</Badge> : <Badge>{t('Waiting')}</Badge>}
                </div>
                {outcome.is === 'moved' && <Warnings warnings={withLabels(outcome.warnings, from.chart)} />}
                {outcome.is === 'changed' && <p>{t('A colleague has changed this event since it was checked.')}</p>}
                {trial && <Obstacles {...{ event, trial }} from={from.chart} to={review.chart} actions={!running && <RemedyButtons version={from} trial={trial} {...remedies} />} />}
                {outcome.is === 'failed' && !trial && <Problem error={outcome.error} />}
                {outcome.is === 'failed' && dropsSettings(outcome.error) && <Button kind="danger" busy={running} onClick={() => moves.insist(move)}>{t('Accept the loss')}</Button>}
              </li>
            );
          })}
        </ul>
      )}
      <div ref={actions} class="row form-actions">
        <Button kind={left.length > 0 ? 'plain' : 'primary'} onClick={onClose}>{t('Done')}</Button>
        {changed.length > 0 && <Button kind={failed.length > 0 ? 'plain' : 'primary'} busy={running} onClick={onReview}>{t('Check again')}</Button>}
        {failed.length > 0 && <Button kind="primary" busy={running} onClick={() => moves.run()}>{t('Try again')}</Button>}
      </div>
    </>
  );
}
