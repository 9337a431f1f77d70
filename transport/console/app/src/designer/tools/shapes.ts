// The tools that add standing areas, outlines and drawings. Each is a `Recipe`, whose `propose` turns the points of a click or a
// drag into a preview and an edit. `sunk` moves a new shape below the smaller drawings that it would hide.
import { middleOf } from '../../../../../web/static/event/box.js';
import { measure } from '../../../../../web/static/map/layout/polygon.js';
import { plural, t } from '../../text/t';
import { addArea, addDrawing, type Shape } from '../edits/add';
import { boxAround, degrees, distance, heading } from '../geometry/plane';
import type { Point } from '../model/design';
import { addCategory } from '../paint/categories';
import { sunk } from './edits';
import type { Constraint, GestureKind } from './gesture';
import { iconLabels } from './icons';
import { lengthText, METRE, sizeText } from './metres';
import { addOutline, planOutline } from './outline';
import type { Recipe } from './recipe';
import type { Form } from './settings';

/** A shape that is thinner could hardly be seen or selected, in the map's units. */
const THINNEST = 1;
const ICON_SIDE = METRE;
/** The sizes used for a click without a drag. The pitch has the proportions of a football pitch. */
const STAGE_SIZES = { stage: { width: 10 * METRE, height: 3 * METRE }, pitch: { width: 21 * METRE, height: 13.6 * METRE } };

const gestureOf = (form: Form): [GestureKind, Constraint] => (form === 'polygon' ? ['polygon', 'angle'] : ['span', 'square']);

const hintOf = (form: Form) => (form === 'polygon' ? t('Click each corner in turn. Shift keeps steps of 15°.') : t('Drag from one corner to the opposite one, or click both. Shift makes width and height equal.'));

/** Returns the closed shape that the points give, with its size in words, if it has an area. */
function closed(form: Form, points: readonly Point[]): { shape: Shape; size: string } | undefined {
  const box = boxAround(points);
  const [width, height] = [box.right - box.left, box.bottom - box.top];
  if (Math.min(width, height) < THINNEST || (form === 'polygon' && measure(points.map(({ x, y }) => [x, y])).area < THINNEST ** 2)) return undefined;
  return { shape: form === 'polygon' ? { kind: form, points } : { kind: form, ...middleOf(box), width, height }, size: sizeText(width, height) };
}

export const area: Recipe = {
  gesture: ({ areaForm }) => gestureOf(areaForm),
  hint: ({ areaForm }) => hintOf(areaForm),
  propose(points, { design, floor, category, settings: { areaForm, areaName, capacity } }) {
    const drawn = closed(areaForm, points);
    return drawn && {
      shapes: [drawn.shape],
      caption: drawn.size,
      detail: plural('{n} standing place', '{n} standing places', capacity),
      add() {
        const added = sunk(addArea(addCategory(design, category), { floor, category }, areaName || t('Standing'), capacity, drawn.shape));
        return { ...added, status: plural('Added the area {name} with {n} standing place.', 'Added the area {name} with {n} standing places.', capacity, { name: added.design.areas.at(-1)!.name }) };
      },
    };
  },
};

export const outline: Recipe = {
  gesture: ({ outlineForm }) => gestureOf(outlineForm),
  hint: ({ outlineForm }) => hintOf(outlineForm),
  propose(points, { design, floor, settings }) {
    const drawn = closed(settings.outlineForm, points);
    if (!drawn) return undefined;
    const plan = planOutline(design, floor, drawn.shape, settings.section);
    const [n, values] = [plan.taken.length, { section: plan.name }];
    const [caption, status] = n > 0
      ? [plural('Takes {n} row into {section}', 'Takes {n} rows into {section}', n, values), plural('Outlined {section}, and moved {n} row into it.', 'Outlined {section}, and moved {n} rows into it.', n, values)]
      : plan.section
        ? [t('Outlines {section}', values), t('Outlined {section}.', values)]
        : [t('Empty section: {section}', values), t('Added the empty section {section}. Seats that you draw within its outline join it.', values)];
    return { shapes: [drawn.shape], caption, detail: drawn.size, add: () => ({ ...addOutline(design, floor, drawn.shape, plan), status }) };
  },
};

/** A stage is on every floor, so that buyers see it from the balcony too. */
export const stage: Recipe = {
  gesture: () => ['place', 'square'],
  hint: () => t('Click where its middle goes, or drag from one corner to the opposite one.'),
  propose(points, { design, settings: { stageRole: role } }) {
    const shape: Shape = { ...(closed('rect', points)?.shape ?? { kind: 'rect', ...middleOf(boxAround(points)), ...STAGE_SIZES[role] }), role };
    const status = role === 'stage' ? t('Added a stage.') : t('Added a pitch.');
    return { shapes: [shape], caption: sizeText(shape.width!, shape.height!), add: () => ({ ...sunk(addDrawing(design, '', shape)), status }) };
  },
};

const plain = (form: Form, status: () => string): Recipe => ({
  gesture: () => gestureOf(form),
  hint: () => hintOf(form),
  propose(points, { design, floor }) {
    const drawn = closed(form, points);
    return drawn && { shapes: [drawn.shape], caption: drawn.size, add: () => ({ ...sunk(addDrawing(design, floor, drawn.shape)), status: status() }) };
  },
});

export const rectangle = plain('rect', () => t('Added a rectangle.'));
export const ellipse = plain('ellipse', () => t('Added an ellipse.'));
export const polygon = plain('polygon', () => t('Added a polygon.'));

export const line: Recipe = {
  gesture: () => ['line', 'angle'],
  hint: () => t('Drag a straight line, or click each point in turn. Shift keeps steps of 15°.'),
  propose(points, { design, floor }) {
    const shape: Shape = { kind: 'line', points };
    const length = points.slice(1).reduce((sum, point, i) => sum + distance(points[i], point), 0);
    return length < THINNEST ? undefined : { shapes: [shape], caption: lengthText(length), add: () => ({ ...addDrawing(design, floor, shape), status: t('Added a line.') }) };
  },
};

export const text: Recipe = {
  gesture: () => ['place', 'angle'],
  hint: () => t('Click where the middle of the text goes, or drag the line that it runs along.'),
  propose([from, to = from], { design, floor, settings }) {
    const rotation = Math.round(degrees(heading(from, to)));
    const shape: Shape = { kind: 'text', ...middleOf(boxAround([from, to])), text: settings.text || t('Text'), text_size: settings.textSize, ...(rotation !== 0 && { rotation }) };
    return { shapes: [shape], caption: rotation === 0 ? '' : `${rotation}°`, add: () => ({ ...addDrawing(design, floor, shape), status: t('Added the text “{text}”.', { text: shape.text! }) }) };
  },
};

export const icon: Recipe = {
  gesture: () => ['place', 'square'],
  hint: () => t('Click to add the icon, or drag to give it a size.'),
  propose(points, { design, floor, settings }) {
    const box = boxAround(points);
    const side = Math.max(box.right - box.left, box.bottom - box.top) || ICON_SIDE;
    const [shape, name]: [Shape, string] = [{ kind: 'icon', icon: settings.icon, ...middleOf(box), width: side, height: side }, iconLabels()[settings.icon]];
    return { shapes: [shape], caption: name, add: () => ({ ...addDrawing(design, floor, shape), status: t('Added the icon “{name}”.', { name }) }) };
  },
};
