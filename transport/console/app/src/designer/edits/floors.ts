// Edits of floors. A floor is identified by its name, so a new name must be neither empty nor taken.
// The floor '' has two meanings. In `design.floors`, and for sections, areas and tracings, it is the only floor of a chart without
// named floors. For a drawing without an owner (a section, row or area), it means "shown on every floor".
import { contains } from '../../../../../web/static/map/layout/polygon.js';
import { outlineOf } from '../geometry/bounds';
import { mapAreas, mapDrawings, mapSections, mapShared, withFields, type Design, type Drawing } from '../model/design';
import { pick, type Selection } from '../model/selection';
import { tidy } from './edit';
import { isFaced } from './focus';

/**
 * Moves everything on the floor `from` to the floor `to`, or deletes it if `to` is undefined. A drawing that is shown on every
 * floor stays so if `everywhere` returns true for it.
 */
function moveFloorContents(design: Design, from: string, to: string | undefined, everywhere: (drawing: Drawing) => boolean): Design {
  const moved = <T extends { floor: string }>(part: T) => (part.floor !== from ? part : to === undefined ? undefined : { ...part, floor: to });
  const next = mapDrawings(mapAreas(mapSections(design, moved), moved), (drawing) => (!drawing.floor && !drawing.owner && everywhere(drawing) ? drawing : moved(drawing)));
  return withFields(next, { tracings: mapShared(design.tracings, moved) });
}

/**
 * Adds an empty floor. If it is the second, the first is called `firstName` unless it has a name, and gets all that is drawn so far.
 * Only the stage or pitch, with what is written on it, is seen from every floor.
 */
export function addFloor(design: Design, name: string, firstName: string): Design {
  const floors = design.floors.map((floor) => floor || firstName);
  if (!name || floors.includes(name) || floors.includes('')) return design;
  if (floors.length > 1) return { ...design, floors: [...floors, name] };
  // `isFaced` matches what the audience faces: a stage or a pitch.
  const stages = design.drawings.filter(isFaced);
  const staged = (drawing: Drawing) => stages.includes(drawing) || (['text', 'icon'].includes(drawing.kind) && stages.some((stage) => contains(outlineOf(stage), drawing.x!, drawing.y!)));
  return { ...moveFloorContents(design, '', floors[0], staged), floors: [floors[0], name] };
}

export function renameFloor(design: Design, index: number, name: string): Design {
  if (!name || design.floors.includes(name)) return design;
  return { ...moveFloorContents(design, design.floors[index], name, () => true), floors: design.floors.with(index, name) };
}

/** Exchanges a floor with the one before or after it. Buyers see the first floor first. */
export function moveFloor(design: Design, index: number, step: -1 | 1): Design {
  const { floors } = design;
  return floors[index + step] === undefined ? design : { ...design, floors: floors.with(index, floors[index + step]).with(index + step, floors[index]) };
}

/** Removes a floor with all that is on it. If only one remains, the chart has no floors any more. */
export function removeFloor(design: Design, index: number): Design {
  if (design.floors.length < 2) return design;
  const rest = { ...moveFloorContents(design, design.floors[index], undefined, () => true), floors: design.floors.toSpliced(index, 1) };
  return rest.floors.length > 1 ? rest : { ...moveFloorContents(rest, rest.floors[0], '', () => true), floors: [''] };
}

/** Moves the fully selected sections and the selected areas to a floor, with their shapes. */
export function moveToFloor(design: Design, selection: Selection, floor: string): Design {
  if (!design.floors.includes(floor)) return design;
  const sections = new Set(pick(design, selection).sections);
  const next = mapSections(design, (section) => (sections.has(section) ? withFields(section, { floor }) : section));
  return tidy(design, mapAreas(next, (area) => (selection.has(area.area_id) ? withFields(area, { floor }) : area)));
}

/** Puts drawings on a floor, or with '' on all. Those with an owner stay on its floor. */
export function setDrawingsFloor(design: Design, keys: Selection, floor: string): Design {
  if (floor && !design.floors.includes(floor)) return design;
  return mapDrawings(design, (drawing) => (keys.has(drawing.key) && !drawing.owner ? withFields(drawing, { floor }) : drawing));
}
