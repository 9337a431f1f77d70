// The part of the Publish dialog that chooses the events to move to the new version. A trial is the server's dry run of one move.
import { useState } from 'preact/hooks';
import type { Api } from '../../api/types';
import { eventName, eventStart } from '../../text/format';
import { plural, t } from '../../text/t';
import { Button } from '../../ui/Button';
import { Badge } from '../../ui/display';
import { CheckField } from '../../ui/fields';
import type { Version } from '../drafts/versions';
import { Changes, type Show } from './Changes';
import { Obstacles } from './Obstacles';
import { renamedCategories } from './prices';
import type { Candidate, Group, Review } from './review';
import { idsInTheWay, type Trial } from './trial';

/** What the person has ticked or cleared, by event id. */
export type Choices = ReadonlyMap<string, boolean>;

/** What the user can do about removed seats that block a move: see where they were, or restore them. */
export interface Remedies {
  onShow: Show;
  onRestore: (version: Api['Chart'], ids: readonly string[]) => void;
}

/** An event on an earlier version may have been left there on purpose, so it moves only on request. */
export function isChosen({ event, trial }: Candidate, { current }: Review, choices: Choices): boolean {
  return !trial.problem && (choices.get(event.event_id) ?? (event.status === 'open' && event.chart_sha256 === current?.sha256));
}

export const eventText = (event: Api['Event']) => `${eventName(event)}, ${eventStart(event)}`;

export function RemedyButtons({ version, trial, onShow, onRestore }: Remedies & { version: Version; trial: Trial }) {
  const ids = idsInTheWay(trial);
  return (
    <>
      <Button onClick={() => onRestore(version.chart, ids)}>{t('Put them back')}</Button>
      <Button onClick={() => onShow(ids, version.chart)}>{t('Show where they were')}</Button>
    </>
  );
}

interface Props extends Remedies {
  review: Review;
  choices: Choices;
  onChoose: (choices: Choices) => void;
}

/** Lists the events that could move to the chart, by the version that they are on. */
export function EventChoice(props: Props) {
  const { review, choices, onChoose } = props;
  const movable = review.groups.flatMap(({ candidates }) => candidates).filter(({ trial }) => !trial.problem);
  const chooseAll = (chosen: boolean) => onChoose(new Map([...choices, ...movable.map(({ event }) => [event.event_id, chosen] as const)]));
  return (
    <>
      {movable.length > 1 && <CheckField label={t('All {n} events that can move', { n: movable.length })} value={movable.every((one) => isChosen(one, review, choices))} onChange={chooseAll} />}
      {review.groups.map((group) => <VersionGroup key={group.version.sha256} group={group} {...props} />)}
    </>
  );
}

function VersionGroup({ group: { version, categories, candidates }, review, choices, onChoose, ...remedies }: Props & { group: Group }) {
  const [unfolded, setUnfolded] = useState(false);
  const current = version.sha256 === review.current?.sha256;
  const blocked = candidates.filter(({ trial }) => idsInTheWay(trial).length > 0);
  const ordered = [...blocked, ...candidates.filter((one) => !blocked.includes(one))];
  return (
    <div class="publish-group">
      <div class="publish-group-head">
        <h4>{current ? t('On the current version') : t('On an earlier version')}</h4>
        {blocked.length > 1 && (
          <Button onClick={() => remedies.onRestore(version.chart, blocked.flatMap(({ trial }) => idsInTheWay(trial)))}>{plural('Put back what {n} event needs', 'Put back what {n} events need', blocked.length)}</Button>
        )}
      </div>
      {!current && (
        <details onToggle={(event) => setUnfolded(event.currentTarget.open)}>
          <summary>{t('What changes for these events')}</summary>
          {unfolded && <Changes from={version.chart} to={review.chart} onShow={remedies.onShow} />}
        </details>
      )}
      <ul class="publish-events">
        {ordered.map((candidate) => {
          const { event, trial } = candidate;
          return (
            <li key={event.event_id}>
              <div class="publish-event">
                <CheckField label={eventText(event)} disabled={Boolean(trial.problem)} value={isChosen(candidate, review, choices)} onChange={(chosen) => onChoose(new Map(choices).set(event.event_id, chosen))} />
                {event.status !== 'open' && <Badge>{event.status === 'ended' ? t('Ended') : t('Cancelled')}</Badge>}
                {trial.problem && <Badge tone="bad">{t('Cannot move')}</Badge>}
              </div>
              <Obstacles {...{ event, trial }} from={version.chart} to={review.chart} renamedCategories={renamedCategories(event, categories)} actions={<RemedyButtons {...{ version, trial }} {...remedies} />} />
            </li>
          );
        })}
      </ul>
    </div>
  );
}
