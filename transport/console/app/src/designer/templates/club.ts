// The template "Club": a stage, a dance floor, lounge tables and a seated terrace.
import { t } from '../../text/t';
import { layBlock } from '../edits/add';
import type { Design } from '../model/design';
import { bothEnds, halfCurve, pointsOf, Sketch, symmetric } from './sketch';

const ROW = { rows: 1, widen: 0, spacing: 11, rowSpacing: 12, curve: 0, aisles: [], aisleWidth: 0 };

export function club(name: string): Design {
  const [standing, seated, lounge] = [t('Standing'), t('Seated'), t('Lounge')];
  const sketch = new Sketch(name, [standing, seated, lounge]);
  sketch.walls(symmetric(pointsOf([120, -96], [204, -40], [204, 226])));
  sketch.draw({ kind: 'polygon', role: 'stage', points: symmetric([{ x: 76, y: -84 }, ...halfCurve({ x: 92, y: -44 }, 14)]) });
  sketch.area(t('Dance floor'), standing, 350, { kind: 'rect', x: 0, y: 42, width: 216, height: 120, corner_radius: 16 });

  const booths = [t('Left lounge'), t('Right lounge')].flatMap((section, side) => {
    return [0, 1, 2].flatMap((i) => sketch.table(section, lounge, { shape: 'rectangular', chairs: 6 }, { x: side ? 154 : -154, y: 8 + 52 * i }));
  });
  sketch.label(booths, { tables: { order: 'around', restart: false } });
  sketch.paint(booths, { mark: 'whole', on: true });

  const terrace = sketch.rows(t('Terrace'), seated, layBlock({ ...ROW, rows: 2, seats: 18, rowSpacing: 14, aisles: [9], aisleWidth: 14 }, { x: 0, y: 128 }));
  sketch.wheelchairs(...bothEnds(terrace[0]));
  sketch.draw({ kind: 'rect', x: 0, y: 200, width: 190, height: 26, corner_radius: 13, text: t('Bar'), text_size: 11 });
  sketch.icons(['entrance', -174, 204], ['cloakroom', -140, 204], ['restrooms', 174, 204], ['first-aid', 140, 204], ['exit', -126, -62], ['exit', 126, -62]);
  return sketch.design;
}
