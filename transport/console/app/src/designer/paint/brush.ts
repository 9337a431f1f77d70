// The brush tool. Its coat is what it applies to seats: a category, or a mark such as "wheelchair".
import { signal } from '@preact/signals';
import { parse } from '../../../../../web/static/map/colour.js';
import { t } from '../../text/t';
import type { Pointer, Tool } from '../canvas/tool';
import type { Editor, Overlay, View } from '../editor';
import type { Key, Point, Seat } from '../model/design';
import { coloursOf } from './categories';
import { canBeWhole, paint, type Coat } from './coat';
import { paintDots } from './dots';
import { seatsAlong } from './stroke';
import { nameOfCoat } from './words';

/** Diameters in CSS pixels. The brush is never smaller than a seat. */
export const BRUSH_SIZES = { min: 8, max: 120, step: 8 };

interface Stroke {
  coat: Coat;
  keys: Set<Key>;
  seats: Seat[];
  last: Point;
}

/** Paints what it is dragged over. A stroke is only shown until it ends, and is then one edit. */
export class Brush implements Tool {
  readonly name = 'brush';
  readonly unsnapped = true;
  readonly coat;
  readonly size = signal(BRUSH_SIZES.min);
  readonly #editor: Editor;
  #stroke: Stroke | undefined;
  #pointer: Point | undefined;

  constructor(editor: Editor, coat: Coat) {
    this.#editor = editor;
    this.coat = signal(coat);
  }

  hint(): string {
    const coat = this.coat.value;
    const what = nameOfCoat(coat);
    if ('category' in coat) return t('Drag over seats to paint them: {what}.', { what });
    return coat.on ? t('Drag over seats to mark them: {what}. With Shift, it erases.', { what }) : t('Drag over seats to erase the mark: {what}.', { what });
  }

  down(at: Pointer): void {
    const coat = this.coat.peek();
    this.#stroke = { coat: 'mark' in coat && at.shift ? { ...coat, on: !coat.on } : coat, keys: new Set(), seats: [], last: at.unsnapped };
    this.move(at, true);
    this.#coverChairs(this.#stroke, at.hit);
  }

  move(at: Pointer, pressed: boolean): void {
    this.#pointer = at.unsnapped;
    const stroke = this.#stroke;
    if (!pressed || !stroke) return;
    const { coat, keys, seats } = stroke;
    const design = this.#editor.design.peek();
    const whole = 'mark' in coat && coat.mark === 'whole';
    for (const { row, seat } of seatsAlong(design, this.#editor.floor.peek(), stroke.last, at.unsnapped, this.#radius(at.view) / at.view.scale)) {
      if (keys.has(seat.seat_id) || (whole && !canBeWhole(row))) continue;
      for (const covered of whole ? row.seats : [seat]) {
        keys.add(covered.seat_id);
        seats.push(covered);
      }
    }
    stroke.last = at.unsnapped;
    this.#coverArea(stroke, at.hit);
  }

  /** An area is painted by its shape. */
  #coverArea({ keys }: Stroke, hit: Key | undefined): void {
    const { areas, drawings } = this.#editor.design.peek();
    const shape = drawings.find(({ key }) => key === hit);
    const area = areas.find(({ area_id }) => area_id === (shape?.owner ?? hit));
    if (area) keys.add(area.area_id);
  }

  /** Paints all chairs if the stroke begins on a table's top or inside a box. A stroke that only crosses the shape does not. */
  #coverChairs({ keys, seats }: Stroke, hit: Key | undefined): void {
    const { drawings, sections } = this.#editor.design.peek();
    const shape = drawings.find(({ key }) => key === hit);
    if (shape?.role !== 'table' || seats.length > 0) return;
    for (const chair of sections.flatMap(({ rows }) => rows).find(({ key }) => key === shape.owner)?.seats ?? []) {
      keys.add(chair.seat_id);
      seats.push(chair);
    }
  }

  up(at: Pointer): void {
    this.move(at, true);
    const stroke = this.#stroke;
    this.#stroke = undefined;
    if (stroke) applyCoat(this.#editor, stroke.keys, stroke.coat);
  }

  cancel(): boolean {
    const begun = this.#stroke !== undefined;
    this.#stroke = undefined;
    return begun;
  }

  readonly paint: Overlay = (g, view) => {
    if (this.#stroke) {
      const colour = parse(this.#colourOf(this.#stroke.coat) ?? view.colour('on' in this.#stroke.coat && this.#stroke.coat.on ? 'ink' : 'edge'));
      paintDots(g, view, this.#stroke.seats, () => colour);
    }
    if (!this.#pointer) return;
    const { x, y } = view.toScreen(this.#pointer);
    g.beginPath();
    g.arc(x, y, this.#radius(view), 0, 2 * Math.PI);
    for (const [colour, width] of [['surface', 3.5], ['ink', 1.5]] as const) {
      g.strokeStyle = view.colour(colour);
      g.lineWidth = width;
      g.stroke();
    }
  };

  /** In CSS pixels. */
  #radius(view: View): number {
    return Math.max(this.size.value / 2, 1.15 * view.seatRadius);
  }

  #colourOf(coat: Coat): string | undefined {
    const { categories } = this.#editor.design.peek();
    return 'category' in coat ? coloursOf(categories)[categories.findIndex(({ name }) => name === coat.category)] : undefined;
  }
}

/** Paints seats and areas as one undo step, and says so. */
export function applyCoat(editor: Editor, keys: ReadonlySet<Key>, coat: Coat): void {
  const [before, what] = [editor.design.peek(), nameOfCoat(coat)];
  editor.edit(t('Paint'), (design) => paint(design, keys, coat));
  const done = 'mark' in coat && !coat.on ? t('Erased: {what}.', { what }) : t('Painted: {what}.', { what });
  editor.status.value = editor.design.peek() === before ? t('Nothing has changed.') : done;
}
