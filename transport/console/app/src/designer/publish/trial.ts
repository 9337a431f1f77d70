import { UsherError } from '../../api/connect';
import type { Api } from '../../api/types';

/** What the server says about moving an event. With a `problem`, the event cannot move. */
export type Trial = Pick<Api['EventMovePreview'], 'conflicts' | 'areas' | 'relabeled' | 'problem'> & { warnings?: Api['Warning'][] };

/** Returns the trial that a rejected move amounts to, if seats or areas are in its way. */
export function trialOf(error: unknown): Trial | undefined {
  if (!(error instanceof UsherError) || error.code !== 'seats_unavailable') return undefined;
  const { code, detail, conflicts = [], areas = [] } = error;
  return { conflicts, areas: areas.map(({ area_id, left = 0 }) => ({ area_id, left })), relabeled: [], problem: { code, detail } };
}

export const idsInTheWay = ({ conflicts, areas }: Trial) => [...conflicts.map(({ seat_id }) => seat_id), ...areas.map(({ area_id }) => area_id)];
