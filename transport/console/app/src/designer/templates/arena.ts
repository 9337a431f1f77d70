// The template "Arena": two tiers of seat blocks around a stage and two standing areas.
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { t } from '../../text/t';
import { place, spread } from '../geometry/block';
import { radians } from '../geometry/plane';
import type { Design, Point } from '../model/design';
import { bothEnds, Sketch } from './sketch';

/** The width of a straight block, including its share of the aisles. */
const BLOCK = 130;
const AISLE = 20;
const ROW_SPACING = 12;

/** Where a block's rows are measured from, and how it is turned. A corner block is a wedge of 45° around that point. */
interface Slot extends Point {
  angle: number;
  corner?: boolean;
}

/** Clockwise from the top left: three blocks on each long side, one at each end, and two in each corner. */
const SLOTS = [1, -1].flatMap((sign): Slot[] => {
  const [x, y, turn] = [1.5 * BLOCK * sign, 0.5 * BLOCK * sign, sign > 0 ? 180 : 0];
  const corner = (at: Point, from: number) => [22.5, 67.5].map((angle) => ({ ...at, angle: from + angle, corner: true }));
  return [...[-1, 0, 1].map((i) => ({ x: i * BLOCK * sign, y: -y, angle: turn })), ...corner({ x, y: -y }, turn), { x, y: 0, angle: turn + 90 }, ...corner({ x, y }, turn + 90)];
});

function blockAt({ x, y, angle, corner }: Slot, radius: number, rows: number): Point[][] {
  const facing = { x, y, angle: radians(angle), bend: 0 };
  const frame = { ...facing, ...place(facing, { u: 0, v: radius }), bend: corner ? 1 / radius : 0 };
  return Array.from({ length: rows }, (_, i) => {
    const v = i * ROW_SPACING;
    const length = (corner ? (radius + v) * radians(45) : BLOCK) - AISLE;
    return spread(Math.floor(length / SEAT_PITCH) + 1, SEAT_PITCH, [], 0).map((u) => place(frame, { u, v }));
  });
}

export function arena(name: string): Design {
  const [lower, upper, side, pit, standing] = [t('Lower tier'), t('Upper tier'), t('Behind the stage'), t('Front standing'), t('Standing')];
  const sketch = new Sketch(name, [lower, upper, side, pit, standing]);
  sketch.draw({ kind: 'rect', role: 'stage', x: -190, y: 0, width: 76, height: 150, corner_radius: 6 });
  sketch.area(t('Front of stage'), pit, 400, { kind: 'rect', x: -82, y: 0, width: 112, height: 200, corner_radius: 10 });
  sketch.area(t('Floor'), standing, 1200, { kind: 'rect', x: 104, y: 0, width: 244, height: 200, corner_radius: 28 });
  sketch.focus({ x: -22, y: 0 }); // with the focal point on the stage, the seats behind it would sell first

  const tiers = [{ first: 101, category: lower, radius: 68, rows: 8 }, { first: 201, category: upper, radius: 190, rows: 6 }];
  const seats = tiers.flatMap(({ first, category, radius, rows }) => SLOTS.flatMap((slot, i) => {
    const behindStage = slot.x < -BLOCK;
    const block = sketch.rows(String(first + i), behindStage ? side : category, blockAt(slot, radius, rows));
    if (behindStage) sketch.paint(block.flat(), { mark: 'restricted_view', on: true });
    else if (category === lower && !slot.corner) sketch.wheelchairs(...bothEnds(block.at(-1)!)); // level with the concourse
    return block.flat();
  }));
  sketch.outline(seats);
  sketch.icons(['entrance', -65, -340], ['restrooms', 65, -340], ['entrance', 65, 340], ['restrooms', -65, 340], ['bar', 470, -65], ['first-aid', 470, 65], ['food', -470, -65], ['exit', -470, 65]);
  return sketch.design;
}
