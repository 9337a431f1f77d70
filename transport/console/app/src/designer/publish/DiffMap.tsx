import type { Api } from '../../api/types';
import { t } from '../../text/t';
import { boxAround, distance, median } from '../geometry/plane';
import { KINDS, type Diff } from './diff';
import { isArea, placesOf, type Place } from './places';

const MOST_FLOORS = 3;
/** A changed seat is at least this share of the map's size, so that one in a stadium can be seen. */
const LEAST_MARK = 1 / 110;

const dots = (places: readonly Place[]) => places.map(({ x, y }) => `M${x} ${y}h0`).join('');
const crosses = (places: readonly Place[], r: number) => places.map(({ x, y }) => `M${x - r} ${y - r}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}`).join('');

/** A small map of each floor with changes. All seats of one colour are one path, so a stadium takes a few elements. */
export function DiffMap({ to, diff }: { to: Api['Chart']; diff: Diff }) {
  const changed = KINDS.flatMap((kind) => diff[kind]).map((change) => change.to);
  const floors = [...new Set(changed.map(({ floor }) => floor))].slice(0, MOST_FLOORS);
  if (floors.length === 0) return null;
  return <div class="publish-maps">{floors.map((floor) => <FloorMap key={floor} {...{ to, diff, floor }} />)}</div>;
}

function FloorMap({ to, diff, floor }: { to: Api['Chart']; diff: Diff; floor: string }) {
  const here = (places: Iterable<Place>) => [...places].filter((place) => place.floor === floor);
  const all = here(placesOf(to).values());
  // The first two KINDS are 'added' and 'removed'.
  const [added, removed, changed] = [diff.added, diff.removed, KINDS.slice(2).flatMap((kind) => diff[kind])].map((changes) => here(new Set(changes.map((change) => change.to))));
  const shown = [...all, ...removed];
  const { left, top, right, bottom } = boxAround(shown);
  const size = Math.max(right - left, bottom - top) || 1;
  const pitch = median(shown.slice(1, 2000).map((place, i) => distance(place, shown[i])).filter(Boolean)) ?? size / 10;
  const [dot, margin] = [0.8 * Math.min(pitch, size / 10), Math.min(3 * pitch, size / 3) + size / 40];
  const mark = Math.max(dot, size * LEAST_MARK);
  const layer = (name: string, places: Place[], width: number) => (
    <g class={name}>
      <path d={dots(places.filter((place) => !isArea(place)))} stroke-width={width} />
      <path d={dots(places.filter(isArea))} stroke-width={4 * width} stroke-linecap="square" />
    </g>
  );
  return (
    <figure>
      <svg role="img" aria-label={t('Map of the changes')} viewBox={`${left - margin} ${top - margin} ${right - left + 2 * margin} ${bottom - top + 2 * margin}`}>
        {layer('same', all, dot)}
        {layer('changed', changed, mark)}
        {layer('added', added, mark)}
        <path class="removed" d={crosses(removed, mark * 0.35)} stroke-width={mark / 4} />
      </svg>
      {floor && <figcaption>{floor}</figcaption>}
    </figure>
  );
}
