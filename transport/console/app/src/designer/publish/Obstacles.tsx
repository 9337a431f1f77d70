import type { ComponentChildren } from 'preact';
import { UsherError } from '../../api/connect';
import type { Api } from '../../api/types';
import { Warnings } from '../../events/Warnings';
import { plural, t } from '../../text/t';
import { Notice } from '../../ui/display';
import { explain } from '../../ui/Problem';
import { lossesIn, withLabels } from './losses';
import { labelOf, placesOf } from './places';
import type { Trial } from './trial';
import './publish.css';

const MOST_SEATS = 12;

interface Props {
  event: Api['Event'];
  trial: Trial;
  /** The event's version, and the chart that it would move to. */
  from: Api['Chart'];
  to: Api['Chart'];
  renamedIds?: Record<string, string>;
  renamedCategories?: Record<string, string>;
  /** What can be done about seats and areas that are in the way. */
  actions?: ComponentChildren;
}

function Some<T>({ items, text }: { items: readonly T[]; text: (item: T) => string }) {
  return (
    <ul class="publish-seats">
      {items.slice(0, MOST_SEATS).map((item, i) => <li key={i}>{text(item)}</li>)}
      {items.length > MOST_SEATS && <li>{plural('{n} more', '{n} more', items.length - MOST_SEATS)}</li>}
    </ul>
  );
}

/** Says what keeps an event from moving to a chart, what it would lose, and which of its tickets would show an old label. */
export function Obstacles({ event, trial: { conflicts, areas, relabeled, problem, warnings = [] }, from, to, renamedIds = {}, renamedCategories, actions }: Props) {
  const [old, next] = [placesOf(from), placesOf(to)];
  const newId = (id: string) => (Object.hasOwn(renamedIds, id) ? renamedIds[id] : id);
  const seatText = ({ seat_id, status }: Trial['conflicts'][number]) => {
    const seat = labelOf(old, seat_id);
    return status === 'held' ? t('{seat} (in a basket)', { seat }) : status === 'booked' ? t('{seat} (sold)', { seat }) : t('{seat} (for resale)', { seat });
  };
  const areaText = ({ area_id, left }: Trial['areas'][number]) => {
    const [area, capacity] = [labelOf(old, area_id), next.get(newId(area_id))?.capacity];
    const taken = (old.get(area_id)?.capacity ?? 0) - left - (event.areas?.find((one) => one.area_id === area_id)?.blocked ?? 0);
    return capacity === undefined
      ? plural('{area} has {n} place that is sold or in a basket, and this chart lacks it.', '{area} has {n} places that are sold or in baskets, and this chart lacks it.', taken, { area })
      : plural('{area} would have {n} place, but {taken} are sold or in baskets.', '{area} would have {n} places, but {taken} are sold or in baskets.', capacity, { area, taken });
  };
  const blocked = conflicts.length + areas.length > 0;
  return (
    <>
      {problem && (
        <Notice tone="bad">
          <div class="publish-obstacles">
            {conflicts.length > 0 && <p>{plural('{n} seat is sold or in a basket, and this chart lacks it.', '{n} seats are sold or in baskets, and this chart lacks them.', conflicts.length)}</p>}
            {conflicts.length > 0 && <Some items={conflicts} text={seatText} />}
            {areas.map((area) => <p key={area.area_id}>{areaText(area)}</p>)}
            {blocked ? actions && <div class="row">{actions}</div> : <p>{explain(new UsherError({ ...problem, status: 409 }))}</p>}
          </div>
        </Notice>
      )}
      <Warnings warnings={withLabels(lossesIn(warnings, renamedCategories), from)} />
      {relabeled.length > 0 && (
        <Notice tone="warn">
          <div class="publish-obstacles">
            <p>{plural('{n} seat that is sold or in a basket gets another label. A printed ticket shows the old one.', '{n} seats that are sold or in baskets get other labels. Printed tickets show the old ones.', relabeled.length)}</p>
            <Some items={relabeled} text={(id) => t('{from} → {to}', { from: labelOf(old, id), to: labelOf(next, newId(id)) })} />
          </div>
        </Notice>
      )}
    </>
  );
}
