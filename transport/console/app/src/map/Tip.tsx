import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Target } from '../../../../web/static/map/steering.js';
import { channelName } from '../counter/names';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import type { House } from './house';
import { freeText, kindLabel } from './Legend';
import { seatLabel, sectionLabel } from './seats';

/** The distance between the pointer and the tooltip, CSS pixels. */
const GAP = 14;

function linesOf(house: House, { seat, section, area }: Target, timeZone?: string): (string | undefined)[] {
  const { chart, seats } = house;
  const live = timeZone !== undefined;
  if (area >= 0) {
    const { label, capacity } = chart.areas[area];
    return [label, live ? freeText(house, seats.free[area] ?? capacity, capacity) : plural('{n} standing place', '{n} standing places', capacity)];
  }
  if (seat < 0) {
    const all = chart.sections[section].seats;
    return [sectionLabel(chart, section), live ? freeText(house, seats.left(section), all) : plural('{n} seat', '{n} seats', all)];
  }
  const category = chart.categories[chart.category[seat]].label;
  if (!live) return [seatLabel(chart, seat), category];
  const block = house.blockOf(seat);
  return [seatLabel(chart, seat), `${category} · ${kindLabel(house.kindOf(seat), house)}`, block?.channel && t('Channel {name}', { name: channelName(block.channel) }), block?.reason, block?.until && t('Until {time}', { time: formatDateTime(block.until, timeZone) })];
}

/** Describes what is under the pointer. */
export function Tip({ house, target, timeZone }: { house: House; target: Target; timeZone?: string }) {
  const tip = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = tip.current!;
    const left = Math.max(0, Math.min(target.x + GAP, element.parentElement!.clientWidth - element.offsetWidth - 4));
    const above = target.y - GAP - element.offsetHeight;
    element.style.translate = `${left}px ${above < 0 ? target.y + GAP : above}px`;
  });
  const [title, ...lines] = linesOf(house, target, timeZone).filter(Boolean);
  return (
    <div ref={tip} class="map-tip" data-revision={house.revision.value} aria-hidden>
      <strong>{title}</strong>
      {lines.map((line, k) => <span key={k}>{line}</span>)}
    </div>
  );
}
