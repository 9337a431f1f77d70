// The "Section outline" tool: the rows within a drawn shape become one section, and the shape becomes its outline.
import { contains } from '../../../../../web/static/map/layout/polygon.js';
import { nameOnFloor, type Shape } from '../edits/add';
import type { Edited } from '../edits/edit';
import { assignSection } from '../edits/sections';
import { boxOfDrawing, outlineOf } from '../geometry/bounds';
import { inside } from '../geometry/plane';
import type { Design, Drawing, Point, Row, Section } from '../model/design';
import { newKey } from '../model/ids';
import { keysOfRow, keysOfSection } from '../model/selection';
import { sunk } from './edits';
import { newSectionName } from './home';

export interface OutlinePlan {
  /** The name of the section that gets the outline. */
  name: string;
  /** That section, if it exists. */
  section?: Section;
  /** The rows that it takes from other sections. */
  taken: Row[];
  /** Whether all of the section's rows lie within the new outline. If so, it replaces the section's existing outlines. */
  whole: boolean;
}

/** A row lies within a shape if most of its seats do. `named` is the name that the person has given, or ''. */
export function planOutline(design: Design, floor: string, shape: Shape, named: string): OutlinePlan {
  const [corners, box] = [outlineOf(shape as Drawing), boxOfDrawing(shape as Drawing)];
  const covers = (seat: Point) => inside(box, seat) && contains(corners, seat.x, seat.y);
  const found = design.sections.filter((section) => section.floor === floor).map((section) => {
    const rows = section.rows.filter(({ seats }) => 2 * seats.filter(covers).length > seats.length);
    return { section, rows, whole: rows.length === section.rows.filter(({ seats }) => seats.length > 0).length };
  }).filter(({ rows }) => rows.length > 0);
  // Without a given name, a shape around exactly one whole section outlines that section. Any other shape makes a new one.
  const name = named ? nameOnFloor(design, floor, named) : found.length === 1 && found[0].whole ? found[0].section.name : newSectionName(design, floor);
  const section = design.sections.find((other) => other.name === name);
  return {
    name,
    section,
    taken: found.filter((one) => one.section !== section).flatMap(({ rows }) => rows),
    whole: !section || found.some((one) => one.section === section && one.whole),
  };
}

export function addOutline(design: Design, floor: string, shape: Shape, { name, taken, whole }: OutlinePlan): Edited {
  const filled = assignSection(design, new Set(taken.flatMap(keysOfRow)), name);
  const known = filled.sections.find((other) => other.name === name);
  const section = known ?? { key: newKey(), name, floor, rows: [] };
  const others = filled.drawings.filter(({ owner }) => !whole || owner !== section.key);
  const outlined: Design = {
    ...filled,
    sections: known ? filled.sections : [...filled.sections, section],
    drawings: [...others, { ...shape, key: newKey(), role: 'section', owner: section.key, floor }],
  };
  // `sunk` moves the new outline below the smaller drawings that it would hide, such as table tops.
  return sunk({ design: outlined, selection: new Set(keysOfSection(outlined, section)) });
}
