import { AVAILABLE } from '../client/packed.js';
import { middleOf } from '../event/box.js';
import { ACCESSIBLE, COMPANION, RESTRICTED } from '../event/chart.js';
import { SEAT_RADIUS } from '../event/units.js';
import { contrast, css, inkOn, mix } from './colour.js';
import { drawIcon } from './drawings/icons.js';
import { FONT } from './drawings/painter.js';
import { LabelPlan, SMALL, SYMBOLS_FROM } from './layout/labelplan.js';

/** The seat distance from which there is room for seat numbers, CSS pixels. */
const NUMBERS_FROM = 21;
/** The font size in which texts are measured. */
const MEASURE_FONT_PX = 16;
/** The blue of the International Symbol of Access. */
const ACCESS_BLUE = 0x155fb4;

/** Draws the texts and symbols on the map: the labels where a LabelPlan has put them, and what is written on seats. */
export class Labels {
  /** @type {LabelPlan|undefined} */
  #plan;
  /** Each text is measured only once, because a zoom would do that for all names at each scale. @type {Map<string, number>} */
  #widths = new Map();
  /** The seat distance from which companion seats and restricted views are marked, CSS pixels. */
  flagsFrom = NUMBERS_FROM;

  /** @param {import('./floor.js').Sale} sale @param {import('./ground.js').Ground} ground */
  constructor(sale, ground) {
    this.sale = sale;
    this.ground = ground;
    this.layout = ground.layout;
  }

  /** Reports whether a label lies on a box of the chart. @param {import('../event/box.js').Box} box */
  covers(box) {
    return this.#plan?.taken.some(box) ?? false;
  }

  /** @param {OffscreenCanvasRenderingContext2D} g @param {import('./viewport.js').Viewport} view @param {number} dpr @param {import('./floor.js').Look} look */
  draw(g, view, dpr, look) {
    const { sale } = this;
    this.g = g;
    g.setTransform(dpr, 0, 0, dpr, 0, 0);
    g.direction = sale.words.dir;
    g.textAlign = 'center';
    g.textBaseline = 'middle';
    if (this.#plan?.scale !== view.scale || this.counted !== sale.counts) {
      this.counted = sale.counts;
      this.#plan = new LabelPlan(this.layout, view.scale, (text) => this.#width(text), (count, area) => this.#availabilityText(count, area));
    }
    if (view.pitch >= this.flagsFrom) this.#seats(view, look);
    if (view.pitch >= SYMBOLS_FROM) this.#wheelchairs(view, look);
    const labels = this.#plan.within(view.visible(2 / view.scale));
    let font = 0;
    for (const label of labels.sort((a, b) => a.size - b.size)) {
      if (label.size !== font || label.two) g.font = `600 ${(font = label.size)}px ${FONT}`;
      this.#label(label, view, look);
      if (label.two) font = 0;
    }
  }

  #width(text) {
    if (!this.#widths.has(text)) {
      this.g.font = `600 ${MEASURE_FONT_PX}px ${FONT}`;
      this.#widths.set(text, this.g.measureText(text).width / MEASURE_FONT_PX);
    }
    return this.#widths.get(text);
  }

  /** Returns the line below a name, for so many free seats or places. */
  #availabilityText(count, area) {
    const { words, counts } = this.sale;
    const left = counts || count === 0 ? words.left(count) : '';
    return area && count > 0 ? (left ? words.text('area.standing', { what: left }) : words.text('area.title')) : left;
  }

  /**
   * Draws a label. `of` is the index of its section, area or row, and `two` says that it has a second line, for availability.
   *
   * @param {import('./layout/labelplan.js').Label} label
   */
  #label({ kind, of, text, size, box, inside, two }, view, look) {
    const { g, ground, sale: { chart, seats, range, words } } = this;
    const { theme } = look;
    const middle = middleOf(box);
    const { x, y } = view.toScreen(middle.x, middle.y);
    if (kind === 'wheelchair') {
      const isFree = (i) => chart.section[i] === of && seats.state[i] === AVAILABLE;
      if (this.layout.wheelchairs.some(isFree)) this.#symbol(x, y, size / 2, ACCESS_BLUE);
      return;
    }
    const under = inside ? (kind === 'area' ? ground.ofArea(of, look) : ground.ofSection(of, look)).fill : theme.ground;
    if (!inside && this.layout.drawings.length > 0 && kind !== 'table') { // it may lie on a picture or a shape
      Object.assign(g, { strokeStyle: css(under), lineWidth: 2.5, lineJoin: 'round' }).strokeText(text, x, y + 0.5);
    }
    g.fillStyle = css(kind === 'row' || kind === 'table' ? theme.muted : contrast(theme.ink, under) >= 4.5 ? theme.ink : inkOn(under));
    g.fillText(text, x, y + 0.5 - (two ? SMALL * 0.62 : 0));
    if (!two) return;
    const [count, other] = kind === 'area' ? [seats.free[of] ?? chart.areas[of].capacity, !range.hasArea(of)] : [range.left(of), range.excludes(of)];
    const room = (box.right - box.left) * view.scale;
    g.font = `400 ${SMALL}px ${FONT}`;
    const omitted = kind === 'area' ? range.omitsArea(of) : range.omitsRows(chart.sections[of].rows);
    const lines = omitted ? [words.left(0, true), words.text('map.omitted_short')] : other ? [words.text('filter.outside')] : [this.#availabilityText(count, kind === 'area'), this.#availabilityText(count, false)];
    g.fillText(lines.find((line) => g.measureText(line).width <= room) ?? '', x, y + size * 0.5 + 1.5);
  }

  /** Draws the wheelchair symbol on a square. */
  #symbol(x, y, half, fill) {
    const { g } = this;
    g.fillStyle = css(fill);
    g.beginPath();
    g.roundRect(x - half, y - half, 2 * half, 2 * half, half * 0.4);
    g.fill();
    drawIcon(g, 'wheelchair', x - half * 0.04, y - half * 0.04, half * 1.6, css(contrast(fill, 0xffffff) >= 3 ? 0xffffff : inkOn(fill)));
  }

  /** Free wheelchair places have the symbol in place of their number. */
  #wheelchairs(view, { theme, categories }) {
    const { chart, seats, heat, range } = this.sale;
    const { left, top, right, bottom } = view.visible();
    for (const i of this.layout.wheelchairs) {
      if (seats.state[i] !== AVAILABLE || range.outside[i] || chart.x[i] < left || chart.x[i] > right || chart.y[i] < top || chart.y[i] > bottom) continue;
      const { x, y } = view.toScreen(chart.x[i], chart.y[i]);
      this.#symbol(x, y, SEAT_RADIUS * view.scale + 0.5, theme.heat[heat.of(i) - 1] ?? categories[chart.category[i]]);
    }
  }

  /** Draws the seats' marks and, if there is room, their numbers. */
  #seats(view, { theme, categories }) {
    const { g, sale: { chart, seats, heat, range } } = this;
    const size = Math.round(Math.min(18, view.pitch * 0.38)); // whole pixels: each new size costs the browser milliseconds
    const inks = categories.map((c) => css(inkOn(c)));
    const heldInk = css(inkOn(theme.held));
    const hotInks = hotFills(heat.looks(theme), theme.heat.length).map((fills) => fills.map((fill) => css(inkOn(fill))));
    g.font = `550 ${size}px ${FONT}`;
    const r = SEAT_RADIUS * view.scale;
    this.layout.grid.runs(view.visible(), (items, from, to) => {
      for (let k = from; k < to; k++) {
        const i = items[k];
        const state = seats.state[i];
        const x = chart.x[i] * view.scale + view.tx;
        const y = chart.y[i] * view.scale + view.ty;
        // States above 1 (held) are booked and blocked. Those seats have their own mark where the number would be.
        if (state > 1 || range.outside[i] || x < -2 * r || y < -2 * r || x > view.width + 2 * r || y > view.height + 2 * r) continue;
        if (chart.flags[i] & ACCESSIBLE && state === AVAILABLE) continue;
        if (chart.flags[i] & (COMPANION | RESTRICTED)) this.#flag(chart.flags[i], x, y, r + Math.min(2, view.pitch / 10), theme);
        if (view.pitch < NUMBERS_FROM) continue;
        const hot = heat.of(i);
        g.fillStyle = hot ? hotInks[state][hot - 1] : state === 1 ? heldInk : inks[chart.category[i]];
        g.fillText(chart.numbers[i], x, y + size * 0.05, 1.8 * r);
      }
    });
  }

  /** Marks a seat: a dotted ring for a companion, an arc above for restricted view. */
  #flag(flags, x, y, r, theme) {
    const { g } = this;
    g.strokeStyle = css(mix(theme.ground, theme.ink, 0.75));
    g.lineWidth = 1.6;
    g.lineCap = 'butt';
    g.setLineDash(flags & COMPANION ? [2, 2] : []);
    g.beginPath();
    g.arc(x, y, r, -0.8 * Math.PI, (flags & COMPANION ? 1.2 : -0.2) * Math.PI);
    g.stroke();
    g.setLineDash([]);
  }
}

/** Returns the fills of the heat's looks, for free and for held seats. */
function hotFills(looks, classes) {
  return [0, 1].map((state) => looks.slice(state * classes, (state + 1) * classes).map((look) => look.fill));
}
