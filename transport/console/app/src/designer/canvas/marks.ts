// Paints the selection and empty sections into the map's cached tiles, where they need no repainting while the map moves.
import { middleOf } from '../../../../../web/static/event/box.js';
import { SEAT_RADIUS } from '../../../../../web/static/event/units.js';
import { css } from '../../../../../web/static/map/colour.js';
import { FONT, pathThrough } from '../../../../../web/static/map/drawings/painter.js';
import type { Theme } from '../../../../../web/static/map/theme.js';
import type { Viewport } from '../../../../../web/static/map/viewport.js';
import type { Drawing } from '../model/design';
import type { Picked, Selection } from '../model/selection';
import { shapeOf } from './parts';
import type { Scene } from './scene';
import { paintSquares } from './squares';

/** Below this radius a ring would hide its seat, and a square is painted instead, CSS pixels. */
const RING_FROM = 3;
/** The least side of that square, CSS pixels. */
const LEAST_SQUARE = 2;
/** The opacity of the paint that fades the selection at its old place during a drag. */
const PALE = 0.7;

export interface Marked {
  selection: Selection;
  picked: Picked;
  /** The selection is being dragged, and pales where it was. */
  lifted: boolean;
}

type Context = OffscreenCanvasRenderingContext2D;

function pathOf(drawing: Drawing, view: Viewport): Path2D {
  return pathThrough([shapeOf(drawing).points.map(([x, y]) => [x * view.scale + view.tx, y * view.scale + view.ty])], drawing.kind !== 'line');
}

/** Paints the outlines and names of sections without seats, which the buyers' renderer does not know. `g` is in CSS pixels. */
export function paintEmptySections(g: Context, view: Viewport, theme: Theme, { design, floorName }: Scene): void {
  const empty = design.sections.filter(({ floor, rows }) => floor === floorName && rows.every(({ seats }) => seats.length === 0));
  Object.assign(g, { strokeStyle: css(theme.muted), fillStyle: css(theme.muted), lineWidth: 1.5, font: `600 13px ${FONT}`, textAlign: 'center', textBaseline: 'middle' });
  g.setLineDash([6, 5]);
  for (const section of empty) {
    for (const drawing of design.drawings.filter(({ owner }) => owner === section.key)) {
      const { box } = shapeOf(drawing);
      if (!view.touches(box)) continue;
      g.stroke(pathOf(drawing, view));
      const { x, y } = view.toScreen(middleOf(box).x, middleOf(box).y);
      const name = section.display_name || section.name;
      if (g.measureText(name).width < (box.right - box.left) * view.scale) g.fillText(name, x, y);
    }
  }
  g.setLineDash([]);
}

/** `g` is in CSS pixels. */
export function paintSelection(g: Context, view: Viewport, theme: Theme, scene: Scene, { selection, picked, lifted }: Marked): void {
  Object.assign(g, { fillStyle: css(lifted ? theme.ground : theme.selected), strokeStyle: css(lifted ? theme.ground : theme.focus), globalAlpha: lifted ? PALE : 1, lineWidth: 2 });
  for (const drawing of [...picked.drawings, ...picked.followers]) {
    if (!view.touches(shapeOf(drawing).box) || (drawing.floor && drawing.floor !== scene.floorName)) continue;
    g.stroke(pathOf(drawing, view));
    if (lifted && drawing.kind !== 'line' && drawing.role !== 'section') g.fill(pathOf(drawing, view));
  }
  if (picked.seats.length > 0) paintSeats(g, scene.viewOf(view), theme, scene, selection, lifted);
  g.globalAlpha = 1;
}

/** A ring leaves a seat's colour and number visible, which is what the panels change. */
function paintSeats(g: Context, view: Viewport, theme: Theme, { chart, floor }: Scene, selection: Selection, lifted: boolean): void {
  const r = SEAT_RADIUS * view.scale;
  const eachSeat = (paint: (x: number, y: number) => void) => floor.layout.grid.runs(view.visible(), (items: Int32Array, from: number, to: number) => {
    for (let k = from; k < to; k++) {
      const seat = items[k];
      if (selection.has(chart.ids[seat])) paint(chart.x[seat] * view.scale + view.tx, chart.y[seat] * view.scale + view.ty);
    }
  });
  if (r < RING_FROM) {
    g.globalAlpha = PALE;
    return paintSquares(g, lifted ? theme.ground : theme.selected, Math.max(LEAST_SQUARE, view.pitch), eachSeat);
  }
  Object.assign(g, { strokeStyle: css(theme.selected), lineWidth: Math.max(2, r * 0.2) });
  eachSeat((x, y) => {
    g.beginPath();
    g.arc(x, y, lifted ? r + 1.2 : r * 1.17 - g.lineWidth / 2, 0, 2 * Math.PI);
    if (lifted) g.fill();
    else g.stroke();
  });
}
