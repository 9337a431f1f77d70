// Checks of drawings, in the form in which they are published.
import { ICONS } from '../../../../../web/static/map/drawings/icons.js';
import type { Api } from '../../api/types';
import { publishedDrawings } from '../model/chart';
import type { Design, Drawing, Key } from '../model/design';
import { memo } from '../model/memo';
import { isColour, isCoordinate, isImage, isText } from '../model/rules';
import { error, theDrawing, warning, type DesignProblem, type ErrorKind } from './finding';

type Published = Api['ChartDrawing'];

const BOX = ['x', 'y', 'width', 'height'];
const SHAPE = ['role', 'section', 'row', 'area_id', 'fill', 'stroke', 'stroke_width', 'text', 'text_size', 'text_color'];
const ANY = ['kind', 'floor', 'opacity'];

const FIELDS: Record<Published['kind'], { needs: string[]; may: string[] }> = {
  rect: { needs: BOX, may: [...SHAPE, 'rotation', 'corner_radius'] },
  ellipse: { needs: BOX, may: [...SHAPE, 'rotation'] },
  polygon: { needs: ['points'], may: SHAPE },
  line: { needs: ['points'], may: ['stroke', 'stroke_width'] },
  text: { needs: ['x', 'y', 'text'], may: ['rotation', 'text_size', 'text_color'] },
  icon: { needs: [...BOX, 'icon'], may: ['rotation', 'fill'] },
  image: { needs: [...BOX, 'url'], may: ['rotation'] },
};

function isWellFormed(drawing: Published): boolean {
  const { kind, width, height, corner_radius, stroke_width, text_size, rotation = 0, opacity = 1, points, icon } = drawing;
  const { needs, may } = FIELDS[kind];
  const given = Object.keys(drawing).filter((field) => drawing[field as keyof Published] !== undefined);
  return (
    needs.every((field) => given.includes(field)) &&
    given.every((field) => [ANY, needs, may].some((fields) => fields.includes(field))) &&
    [width, height, corner_radius, stroke_width, text_size].every((length = 0) => length >= 0 && isCoordinate(length)) &&
    Math.abs(rotation) <= 360 &&
    opacity <= 1 &&
    (!points || points.length >= (kind === 'polygon' ? 3 : 2)) &&
    (!icon || Object.hasOwn(ICONS, icon))
  );
}

const flawOf = memo((drawing: Published): ErrorKind | undefined => {
  if (!isText(drawing.text)) return 'bad-text';
  if (![drawing.fill, drawing.stroke, drawing.text_color].every((colour) => isColour(colour))) return 'bad-colour';
  if (drawing.kind === 'image' && !isImage(drawing.url ?? '')) return 'bad-image';
  if (!(drawing.points ?? [drawing]).every(({ x, y }) => isCoordinate(x) && isCoordinate(y))) return 'bad-position';
  return isWellFormed(drawing) ? undefined : 'bad-drawing';
});

/** Returns the role that a shape of each possible owner has. */
function rolesOf({ sections, areas }: Design): Map<Key | undefined, Drawing['role']> {
  const roles = new Map<Key | undefined, Drawing['role']>(areas.map(({ area_id }) => [area_id, 'area']));
  for (const { key, rows } of sections) {
    roles.set(key, 'section');
    for (const row of rows) roles.set(row.key, 'table');
  }
  return roles;
}

export function drawingProblems(design: Design, unit: number): DesignProblem[] {
  const published = publishedDrawings(design, unit);
  if (published.size === 0) return [];
  const roles = rolesOf(design);
  const problems = [...published].flatMap(([drawing, json]) => {
    const owned = drawing.role === 'stage' || drawing.role === 'pitch' ? undefined : drawing.role || undefined;
    const kind = roles.get(drawing.owner) === owned ? flawOf(json) : 'no-owner';
    return kind ? [error(kind, theDrawing(drawing), { other: drawing.role })] : [];
  });
  const stage = design.focalPoints.length === 0 && [...published.keys()].find(({ role }) => role === 'stage');
  return stage ? [...problems, warning('no-focal-point', theDrawing(stage))] : problems;
}
