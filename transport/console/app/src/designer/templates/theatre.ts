// The template "Theatre": curved stalls, a balcony, and three boxes on each side.
import { t } from '../../text/t';
import { layBlock } from '../edits/add';
import type { Design } from '../model/design';
import { bothEnds, halfCurve, pointsOf, Sketch, symmetric } from './sketch';

const SPACING = { spacing: 10, rowSpacing: 13, aisleWidth: 13 };

export function theatre(name: string): Design {
  const [premium, standard, upper, box] = [t('Premium'), t('Stalls'), t('Balcony'), t('Box')];
  const sketch = new Sketch(name, [premium, standard, upper, box]);
  sketch.walls(symmetric([...pointsOf([135, -128], [135, -78], [250, -66], [302, -10], [302, 190]), ...halfCurve({ x: 236, y: 276 }, 42)]));
  sketch.draw({ kind: 'polygon', role: 'stage', points: symmetric([{ x: 112, y: -114 }, ...halfCurve({ x: 112, y: -58 }, 22)]) });

  const stalls = sketch.rows(t('Stalls'), standard, layBlock({ ...SPACING, rows: 15, seats: 22, widen: 0.5, curve: 34, aisles: [4, 18] }, { x: 0, y: 0 }));
  // The balcony has the same centre as the stalls.
  const balcony = sketch.rows(t('Balcony'), upper, layBlock({ ...SPACING, rows: 5, seats: 38, widen: 0, curve: 36, aisles: [10, 28] }, { x: 0, y: 232 }));
  sketch.label([...stalls, ...balcony].flat(), { rows: { skipIO: true }, seats: { pattern: 'odd-even' } });
  sketch.paint(stalls.slice(1, 9).flatMap((row) => row.slice(row.length / 2 - 7, row.length / 2 + 7)), { category: premium });
  sketch.wheelchairs(...bothEnds(stalls[0]), ...bothEnds(stalls.at(-1)!));

  for (const [side, section] of [[-1, t('Left boxes')], [1, t('Right boxes')]] as const) {
    for (const i of [0, 1, 2]) {
      const [at, angle] = [{ x: side * (170 + 17 * i), y: -22 + 46 * i }, -side * 110];
      const lines = layBlock({ ...SPACING, rows: 2, seats: 3, widen: 0, curve: 0, aisles: [] }, at, angle);
      const [front, back] = lines.map((line) => line[1]);
      sketch.box(section, box, { lines, wall: { kind: 'rect', role: 'table', x: (front.x + back.x) / 2, y: (front.y + back.y) / 2, width: 38, height: 31, rotation: angle, corner_radius: 6 } });
    }
  }
  sketch.icons(['exit', -152, -58], ['exit', 152, -58], ['entrance', -250, 150], ['entrance', 250, 150], ['stairs', -250, 210], ['stairs', 250, 210]);
  return sketch.design;
}
