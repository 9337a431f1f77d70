// The parts of a design as a tree. A node's children are made when they are first asked for: a stadium has 40,000 leaves.
import { plural, t } from '../../text/t';
import { focalKey, type Area, type Design, type Drawing, type Key, type Row, type Section } from '../model/design';
import { groupBy } from '../model/group';
import { memo } from '../model/memo';
import { keysOfRow, keysOfSection } from '../model/selection';
import { drawingKind } from '../properties/names';
import { iconLabels } from '../tools/icons';

export interface PartNode {
  /** Unique in the tree, and the same after an edit. */
  id: string;
  kind: 'floor' | 'section' | 'row' | 'seat' | 'area' | 'drawings' | 'drawing' | 'focus';
  label: string;
  detail?: string;
  /** Of a floor's node. */
  floor?: string;
  /** Returns what selects it. */
  keys(): readonly Key[];
  /** A leaf has none. */
  children?(): readonly PartNode[];
}

function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}

const seatCount = (n: number) => plural('{n} seat', '{n} seats', n);
const seatsIn = ({ rows }: Section) => rows.reduce((n, { seats }) => n + seats.length, 0);

/** Rows outlive most edits, and so do the nodes of their seats. */
const seatsOfRow = memo((row: Row) => row.seats.map(({ seat_id, number, category }): PartNode => ({
  id: seat_id, kind: 'seat', label: number ? t('Seat {number}', { number }) : t('Seat without a number'), detail: category, keys: () => [seat_id],
})));

function rowLabel({ kind, name }: Row): string {
  if (kind === 'table') return t('Table {name}', { name });
  if (kind === 'booth') return t('Booth {name}', { name });
  if (kind === 'box') return t('Box {name}', { name });
  return name ? t('Row {name}', { name }) : t('Row without a name');
}

function drawingNode(drawing: Drawing, design: Design): PartNode {
  const kind = drawingKind(drawing, design);
  const own = drawing.text || (drawing.icon && iconLabels()[drawing.icon]);
  return { id: drawing.key, kind: 'drawing', label: own || kind, detail: own && own !== kind ? kind : undefined, keys: () => [drawing.key] };
}

const groupOf = (children: () => readonly PartNode[]) => ({ children, keys: once(() => children().flatMap((child) => child.keys())) });

/** Returns the top level: the floors if there are several, else their contents; then what is on all floors. */
export function treeOf(design: Design): PartNode[] {
  const owned = groupBy(design.drawings, ({ owner }) => owner);
  const shapesOf = (owner: Key) => (owned.get(owner) ?? []).map((drawing) => drawingNode(drawing, design));
  const rowNode = (row: Row): PartNode => ({
    id: row.key, kind: 'row', label: rowLabel(row), detail: seatCount(row.seats.length), keys: once(() => keysOfRow(row)), children: once(() => [...seatsOfRow(row), ...shapesOf(row.key)]),
  });
  const sectionNode = (section: Section): PartNode => ({
    id: section.key,
    kind: 'section',
    label: section.name,
    detail: seatCount(seatsIn(section)),
    keys: once(() => keysOfSection(design, section)),
    children: once(() => [...section.rows.filter(({ seats }) => seats.length > 0).map(rowNode), ...shapesOf(section.key)]),
  });
  function areaNode({ area_id, name, capacity }: Area): PartNode {
    const shapes = shapesOf(area_id);
    return { id: area_id, kind: 'area', label: name || area_id, detail: plural('{n} standing place', '{n} standing places', capacity), keys: () => [area_id], children: shapes.length > 0 ? () => shapes : undefined };
  }
  function drawingsNode(id: string, label: string, isHere: (drawing: Drawing) => boolean): PartNode[] {
    const here = design.drawings.filter((drawing) => !drawing.owner && isHere(drawing));
    return here.length > 0 ? [{ id, kind: 'drawings', label, detail: plural('{n} drawing', '{n} drawings', here.length), ...groupOf(once(() => here.map((drawing) => drawingNode(drawing, design)))) }] : [];
  }
  const sold = (floor: string) => [...design.sections.filter((section) => section.floor === floor).map(sectionNode), ...design.areas.filter((area) => area.floor === floor).map(areaNode)];
  function floorNode(floor: string): PartNode {
    const children = [...sold(floor), ...drawingsNode(`#drawings ${floor}`, t('Drawings'), (drawing) => drawing.floor === floor)];
    const seats = design.sections.reduce((n, section) => n + (section.floor === floor ? seatsIn(section) : 0), 0);
    return { id: `#floor ${floor}`, kind: 'floor', label: floor, floor, detail: seatCount(seats), ...(children.length > 0 ? groupOf(() => children) : { keys: () => [] }) };
  }
  const focalPoints = design.focalPoints.map((_, i): PartNode => ({
    id: focalKey(i), kind: 'focus', label: design.focalPoints.length > 1 ? t('Focal point {n}', { n: i + 1 }) : t('Focal point'), keys: () => [focalKey(i)],
  }));
  if (design.floors.length < 2) return [...sold(design.floors[0]), ...drawingsNode('#drawings', t('Drawings'), () => true), ...focalPoints];
  return [...design.floors.map(floorNode), ...drawingsNode('#drawings', t('Drawings on all floors'), ({ floor }) => floor === ''), ...focalPoints];
}
