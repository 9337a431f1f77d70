import { overlaps } from '../event/box.js';
import { ACCESSIBLE, RESTRICTED, SEAT_PITCH } from '../event/chart.js';
import { css, inkOn, mix } from './colour.js';
import { SEAT_RADIUS } from './seatlayer.js';

const FONT = 'system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", sans-serif';

/** Seat distances, in CSS pixels, from which there is room for seat numbers and for row names. */
export const NUMBERS_FROM = 21;
const ROWS_FROM = 14;

/** How far a row's name reaches from its seat, CSS pixels. */
const ROW_NAME_ROOM = 150;
/** The largest font for a section's name, CSS pixels. */
const LARGEST_NAME = 15;
/** The number of sections, sampled across the floor, that decide between full and short names. */
const SAMPLE = 40;

/** The texts on the map: when zoomed out, the sections and their availability; when zoomed in, row names and seat numbers. */
export class Labels {
  /** Where the sections' labels stand at one scale. Each is decided once, so that all tiles agree on it. */
  #plan = { scale: 0, full: true, /** @type {Map<number, {name: string, size: number, two: boolean}|null>} */ labels: new Map() };
  /** Of the sections' names in the largest font, CSS pixels. @type {Map<string, number>} */
  #widths = new Map();
  /** The boxes of the sections' labels, chart units. @type {import('../event/chart.js').Box[]} */
  taken = [];

  /** @param {import('./floor.js').Sale} sale @param {import('./grid.js').Grid} grid @param {import('./ground.js').Ground} ground */
  constructor(sale, grid, ground) {
    this.sale = sale;
    this.chart = sale.chart;
    this.words = sale.words;
    this.grid = grid;
    this.ground = ground;
    this.largestFirst = [...ground.paths.keys()].sort((a, b) => sale.chart.sections[b].seats - sale.chart.sections[a].seats || a - b);
  }

  /** @param {OffscreenCanvasRenderingContext2D} g @param {import('./viewport.js').Viewport} view @param {number} dpr @param {number} solid @param {import('./floor.js').Look} look */
  draw(g, view, dpr, solid, look) {
    this.g = g;
    g.setTransform(dpr, 0, 0, dpr, 0, 0);
    g.direction = this.words.dir;
    g.textAlign = 'center';
    g.textBaseline = 'middle';
    for (const s of this.chart.drawings) if (s.role === 'stage') this.#stage(s, view, look.theme);
    for (const area of this.ground.areas) this.#area(area, view, look.theme);
    if (view.pitch >= ROWS_FROM) this.#rows(view, look.theme);
    if (view.pitch >= NUMBERS_FROM) this.#numbers(view, look);
    else this.#sections(view, solid, look);
  }

  #stage(s, view, theme) {
    const p = view.toScreen(s.x, s.y);
    const size = fontSize(Math.min(22, s.width * view.scale * 0.15));
    if (size < 9) return;
    this.g.font = `600 ${size}px ${FONT}`;
    this.g.fillStyle = css(theme.muted);
    this.g.fillText(this.words.text('map.stage'), p.x, p.y);
  }

  #area(area, view, theme) {
    const { box, k } = area;
    const free = this.sale.seats.free[k];
    const p = view.toScreen((box.left + box.right) / 2, (box.top + box.bottom) / 2);
    const size = fontSize(Math.min(16, ((box.bottom - box.top) * view.scale) / 4));
    if (size < 7 || !view.touches(box, 400 / view.scale)) return;
    this.g.fillStyle = css(theme.ink);
    this.g.font = `600 ${size}px ${FONT}`;
    this.g.fillText(area.title, p.x, p.y - size * 0.6);
    this.g.font = `${fontSize(size * 0.8)}px ${FONT}`;
    const left = free === null ? this.words.number(area.capacity) : this.words.left(free);
    this.g.fillText(this.words.text('area.standing', { what: this.sale.range.hasArea(k) ? left : this.words.text('filter.outside') }), p.x, p.y + size * 0.6);
  }

  #sections(view, solid, look) {
    const { g, chart: { sections }, largestFirst: all } = this;
    if (this.#plan.scale !== view.scale) {
      // Either all full names or all short ones: a mixture would look like two kinds of sections.
      const sample = all.filter((_, k) => k % Math.ceil(all.length / SAMPLE) === 0);
      const full = sample.filter((s) => this.#size(sections[s].title, s, view.scale)).length * 5 >= sample.length * 4;
      this.#plan = { scale: view.scale, full, labels: new Map() };
      this.taken = [];
    }
    const { labels } = this.#plan;
    for (const s of all) {
      if (!view.touches(sections[s].box, 2 * SEAT_PITCH + 16 / view.scale)) continue;
      if (!labels.has(s)) labels.set(s, this.#place(s, view.scale));
      if (!labels.get(s)) continue;
      const { name, size, two } = labels.get(s);
      const p = view.toScreen(sections[s].x, sections[s].y);
      const under = solid > 0.5 ? this.ground.fill(s, look) : null;
      g.font = `650 ${size}px ${FONT}`;
      this.#write(name, p.x, two ? p.y - size * 0.5 : p.y, under, look.theme);
      if (!two) continue;
      const left = this.sale.range.left(s);
      const count = left ? this.words.number(left) : this.words.text(this.sale.range.excludes(s) ? 'filter.outside' : 'map.sold_out');
      g.font = `450 ${Math.max(9, fontSize(size * 0.82))}px ${FONT}`;
      if (g.measureText(count).width <= room(sections[s]).w * view.scale) this.#write(count, p.x, p.y + size * 0.6, under, look.theme);
    }
  }

  /** @returns {number} the size of the font for a section's label; 0 if the name does not fit */
  #size(name, s, scale) {
    const { w, h } = room(this.chart.sections[s]);
    const size = fontSize(Math.max(9, Math.min(LARGEST_NAME, h * scale * 0.34, w * scale * 0.3)));
    return h * scale >= size * 0.9 && this.#width(name, size) <= w * scale * 1.02 ? size : 0;
  }

  /** Returns the width of a section's name. It is measured only once, because a zoom would do that for all names at each scale. */
  #width(name, size) {
    if (!this.#widths.has(name)) {
      this.g.font = `650 ${LARGEST_NAME}px ${FONT}`;
      this.#widths.set(name, this.g.measureText(name).width);
    }
    return (this.#widths.get(name) * size) / LARGEST_NAME;
  }

  /** Finds room for a section's label. Where two would overlap, the second is left out. */
  #place(s, scale) {
    const { title: label, x, y } = this.chart.sections[s];
    const name = this.#plan.full ? label : shortName(label);
    const size = this.#size(name, s, scale);
    if (!size) return null;
    const two = room(this.chart.sections[s]).h * scale > size * 2.4;
    const [w, h] = [this.#width(name, size) / 2 / scale, (size * (two ? 1.1 : 0.6)) / scale];
    const box = { left: x - w, right: x + w, top: y - h, bottom: y + h };
    if (this.taken.some((t) => overlaps(t, box))) return null;
    this.taken.push(box);
    return { name, size, two };
  }

  /** Draws a text. Its outline has the colour of the fill, or over seats that of the background, so it can be read where it runs over an edge. */
  #write(text, x, y, under, theme) {
    const { g } = this;
    g.lineJoin = 'round';
    g.lineWidth = under === null ? 4 : 2.5;
    g.strokeStyle = css(under ?? theme.ground);
    g.strokeText(text, x, y);
    g.fillStyle = under === null ? css(theme.ink) : css(inkOn(under));
    g.fillText(text, x, y);
  }

  /** Draws each row's name before its first and after its last seat, in line with the row. */
  #rows(view, theme) {
    const { chart, g } = this;
    const size = fontSize(Math.min(13, view.pitch * 0.5));
    g.font = `600 ${size}px ${FONT}`;
    g.fillStyle = css(theme.muted);
    const rows = new Set();
    this.grid.runs(view.visible(SEAT_PITCH + ROW_NAME_ROOM / view.scale), (items, from, to) => {
      for (let k = from; k < to; k++) rows.add(chart.row[items[k]]);
    });
    for (const r of rows) {
      const row = chart.rows[r];
      const last = row.first + row.count - 1;
      const dx = chart.x[last] - chart.x[row.first];
      const dy = chart.y[last] - chart.y[row.first];
      const length = Math.hypot(dx, dy) || 1;
      const off = 9.5;
      const [ux, uy] = row.count > 1 ? [dx / length, dy / length] : [1, 0];
      const name = cut(row.name);
      const further = name.length > 2 ? ux * Math.max(0, g.measureText(name).width / 2 - size * 0.6) : 0;
      const rim = size + name.length * size;
      for (const [i, sign] of [[row.first, -1], [last, 1]]) {
        const p = view.toScreen(chart.x[i] + sign * ux * off, chart.y[i] + sign * uy * off);
        if (p.x > -rim && p.y > -size && p.x < view.width + rim && p.y < view.height + size) g.fillText(name, p.x + sign * further, p.y);
      }
    }
  }

  #numbers(view, { theme, categories }) {
    const { g, sale: { chart, seats, heat, range } } = this;
    const size = fontSize(Math.min(14, view.pitch * 0.36));
    const inks = categories.map((c) => css(inkOn(c)));
    const heldInk = css(inkOn(theme.held));
    const hotInks = hotFills(heat.looks(theme), theme.heat.length).map((fills) => fills.map((fill) => css(inkOn(fill))));
    g.font = `550 ${size}px ${FONT}`;
    const frame = SEAT_RADIUS * view.scale + 2;
    this.grid.runs(view.visible(), (items, from, to) => {
      for (let k = from; k < to; k++) {
        const i = items[k];
        const state = seats.state[i];
        const x = chart.x[i] * view.scale + view.tx;
        const y = chart.y[i] * view.scale + view.ty;
        if (range.outside[i] || x < -2 * frame || y < -2 * frame || x > view.width + 2 * frame || y > view.height + 2 * frame) continue;
        if (chart.flags[i]) this.#flag(chart.flags[i], x, y, frame, theme);
        if (state > 1) continue; // booked and blocked seats have their own mark where the number would be
        const hot = heat.of(i);
        g.fillStyle = hot ? hotInks[state][hot - 1] : state === 1 ? heldInk : inks[chart.category[i]];
        g.fillText(chart.numbers[i], x, y + size * 0.05);
      }
    });
  }

  /** Marks a seat: a square frame for a wheelchair place, a dotted one for a companion, a line above for restricted view. */
  #flag(flags, x, y, r, theme) {
    const { g } = this;
    g.strokeStyle = css(mix(theme.ground, theme.ink, 0.75));
    g.lineWidth = 1.6;
    if (flags === RESTRICTED) {
      g.beginPath();
      g.moveTo(x - r * 0.5, y - r - 1);
      g.lineTo(x + r * 0.5, y - r - 1);
      g.stroke();
      return;
    }
    g.setLineDash(flags & ACCESSIBLE ? [] : [2, 2]);
    g.strokeRect(x - r, y - r, r * 2, r * 2);
    g.setLineDash([]);
  }
}

function room({ box }) {
  return { w: (box.right - box.left) * 0.8, h: (box.bottom - box.top) * 0.8 };
}

/** Returns the fills of the heat's looks, for free and for held seats. */
function hotFills(looks, classes) {
  return [0, 1].map((state) => looks.slice(state * classes, (state + 1) * classes).map((look) => look.fill));
}

/** Shortens a row's name to the room beside its seats. The list and the tooltip have the full name. */
function cut(name) {
  const letters = [...name];
  return letters.length > 14 ? `${letters.slice(0, 13).join('').trimEnd()}…` : name;
}

/** Returns the part of a section's name with the number: `114` of `north-114`. */
function shortName(name) {
  return /[^\s_-]*\d[^\s_-]*$/.exec(name)?.[0] ?? name;
}

/** Rounds the size of a font to whole pixels. Each new size costs the browser milliseconds, and a zoom would need hundreds. */
function fontSize(pixels) {
  return Math.round(pixels);
}
