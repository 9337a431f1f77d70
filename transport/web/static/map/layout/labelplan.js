import { boxAt, grown, middleOf, overlaps } from '../../event/box.js';
import { SEAT_PITCH, SEAT_RADIUS } from '../../event/units.js';
import { Boxes } from './boxes.js';
import { contains, crosses, measure } from './polygon.js';

/** Seat distances, in CSS pixels, from which rows are named, and from which a wheelchair symbol fits on its seat. */
const ROWS_FROM = 10;
export const SYMBOLS_FROM = 8;
/** The font sizes of the names within shapes, CSS pixels. There are few, because each new one costs the browser milliseconds. */
const SIZES = [16, 13, 11, 9];
/** The font size of a line below a name, and the side of a wheelchair badge, CSS pixels. */
export const SMALL = 11;
const BADGE = 16;
/** A text of the chart can be read from this size on, CSS pixels. */
const LEGIBLE = 6;
/** How far a label may be from what it names, CSS pixels. */
const REACH = 220;
/** The number of sections, sampled across the floor, that decide between full and short names. */
const SAMPLE = 24;
/** With more sections than this, names may be shortened, and in the overview none stands beside its section. */
const FEW_SECTIONS = 16;

/**
 * @typedef {import('../../event/box.js').Box} Box
 * @typedef {object} Label
 * @property {'section'|'area'|'row'|'table'|'wheelchair'} kind
 * @property {number} of  index of the section, area or row; of a badge, that of the section
 * @property {string} text
 * @property {number} size  of the font, CSS pixels
 * @property {Box} box  chart units
 * @property {boolean} [inside]  it lies on its shape's fill
 * @property {boolean} [two]  its box has room for a second line
 */

/**
 * Decides where the labels of a floor stand at one scale. No label covers a seat that is drawn, another label, or a text of the chart: one
 * that finds no room is left out. Each is decided once, when it first comes near the view, so that all tiles agree on it.
 */
export class LabelPlan {
  /** @type {Map<string, Label[]>} */
  #decided = new Map();
  /** @type {{full: boolean, two: boolean, largest: number}|undefined} */
  #style;

  /**
   * @param {import('./layout.js').Layout} layout
   * @param {number} scale  CSS pixels in a chart unit
   * @param {(text: string) => number} widthOf  a text's width at font size 1
   * @param {(count: number, area: boolean) => string} countOf  the second line for so many free seats or places, or ''
   */
  constructor(layout, scale, widthOf, countOf) {
    this.layout = layout;
    this.chart = layout.chart;
    this.scale = scale;
    this.widthOf = widthOf;
    this.countOf = countOf;
    this.pitch = scale * SEAT_PITCH;
    this.overview = this.pitch < layout.seatsFrom;
    /** @type {Boxes<Label>} */
    this.taken = new Boxes(100 / scale);
  }

  /** Returns the labels that touch a box. @param {Box} box @returns {Label[]} */
  within(box) {
    const { chart, layout, pitch } = this;
    const near = grown(box, REACH / this.scale + 2 * SEAT_PITCH);
    const labels = [];
    const add = (key, decide) => {
      if (!this.#decided.has(key)) this.#decided.set(key, decide().filter(Boolean));
      for (const label of this.#decided.get(key)) if (overlaps(label.box, box)) labels.push(label);
    };
    for (const area of layout.areas) if (overlaps(area.box, near)) add(`a${area.k}`, () => [this.#area(area)]);
    for (const [s, outline] of layout.outlines) {
      if (!overlaps(outline.box, near)) continue;
      add(`s${s}`, () => [this.#section(s, outline), pitch < SYMBOLS_FROM && this.#badge(s)]);
      if (this.overview || pitch < ROWS_FROM / 2) continue;
      for (const r of chart.sections[s].rows) {
        const { first, count, kind, name } = chart.rows[r];
        const close = grown(box, (Math.min(14, name.length) + 1) * 14 / this.scale + 3 * SEAT_PITCH);
        const isClose = (i) => chart.x[i] > close.left && chart.x[i] < close.right && chart.y[i] > close.top && chart.y[i] < close.bottom;
        if (count === 0 || (kind === 'box' && chart.sections[s].title && chart.sections[s].rows.length === 1)) continue; // the section's name is the box's
        if (kind === 'table' || kind === 'booth') {
          if (overlaps(layout.tables.get(r)?.box ?? boxAt(chart.x[first], chart.y[first], count * SEAT_PITCH), close)) add(`t${r}`, () => [this.#table(r)]);
        } else if (pitch >= ROWS_FROM && (isClose(first) || isClose(first + count - 1))) add(`r${r}`, () => this.#row(r));
      }
    }
    return labels;
  }

  /** Returns the half width and height of a text's box, chart units. */
  #halfSize(text, size, second = '') {
    const width = Math.max(this.widthOf(text) * size, second && this.widthOf(second) * SMALL);
    return [(width / 2 + 1) / this.scale, (size * 0.5 + (second ? SMALL * 0.62 : 0)) / this.scale];
  }

  /** Takes a label's box if that is free. @param {Label} label @param {(obstacle: {role?: string, section?: number}) => boolean} [avoids] */
  #placeIfFree(label, avoids = ({ role }) => !role) {
    const { box } = label;
    const { x, y } = middleOf(box);
    const { grid, obstacles } = this.layout;
    if (this.taken.some(box) || (!this.overview && grid.hasAny(grown(box, SEAT_RADIUS)))) return null;
    if (obstacles.some(box, (o) => avoids(o) && (contains(o.points, x, y) || crosses(o.points, box)))) return null;
    this.taken.add(label);
    return label;
  }

  /** Lists the places for a name within a shape, the largest first. @returns {Generator<{text: string, size: number, box: Box, inside: true, two: boolean}>} */
  * #inside(text, second, { polygons, rim = 0 }, ...spots) {
    for (const [size, below] of [...(second ? SIZES.slice(0, 3) : []).map((px) => [px, second]), ...SIZES.map((px) => [px, ''])]) {
      const [w, h] = this.#halfSize(text, size, below);
      const margin = (size > SMALL ? size / 8 : size - SMALL) / this.scale - rim; // the smallest may touch the edge
      for (const points of polygons) {
        for (const { x, y } of [measure(points), ...spots]) {
          if (contains(points, x, y) && !crosses(points, boxAt(x, y, Math.max(0, w + margin), Math.max(0, h + margin)))) yield { text, size, box: boxAt(x, y, w, h), inside: true, two: below !== '' };
        }
      }
    }
  }

  /** @param {import('./layout.js').AreaShape} shape */
  #area(shape) {
    const { name, capacity } = this.chart.areas[shape.k];
    for (const second of [this.countOf(capacity, true), this.countOf(capacity, false), '']) {
      for (const place of this.#inside(name, second, shape, middleOf(shape.box))) {
        if (second && !place.two) break;
        const label = this.#placeIfFree({ kind: 'area', of: shape.k, ...place });
        if (label) return label;
      }
    }
    return this.#beside({ kind: 'area', of: shape.k, text: cut(name, 28), size: SMALL }, sidesOf(shape.box), () => true);
  }

  /**
   * Chooses one style for all section labels: full or short names, a second line or none, and the largest font size. A mixture would
   * look like two kinds of sections.
   */
  #decideStyle() {
    const all = [...this.layout.outlines];
    const sample = all.filter((_, k) => k % Math.ceil(all.length / SAMPLE) === 0).map(([s, outline]) => ({ section: this.chart.sections[s], outline }));
    const seats = (some) => some.reduce((n, { section }) => n + section.seats, 0);
    const most = (fits, part = 0.85) => seats(sample.filter(fits)) >= part * seats(sample);
    const best = ({ section, outline }, full, second = '') => this.#inside(full ? section.title : shortName(section.title), second, outline, section).next().value;
    const full = all.length <= FEW_SECTIONS || most((one) => best(one, true)?.size >= SMALL);
    const two = most((one) => best(one, full, this.countOf(one.section.seats, false))?.two);
    const sizes = new Map(sample.map((one) => [one, best(one, full)?.size]));
    return { full, two, largest: SIZES.find((size) => size === SMALL || most((one) => sizes.get(one) >= size, 0.7)) };
  }

  /** @param {number} s @param {import('./outlines.js').Outline} outline */
  #section(s, outline) {
    const { chart, layout } = this;
    const section = chart.sections[s];
    // The chart already has a legible text with this name.
    if (!section.title || layout.written.get(section.title.toLowerCase()) * this.scale >= LEGIBLE) return null;
    const text = cut(section.title, 28);
    if (!this.overview) {
      const isNearest = ({ x, y }) => (chart.section[layout.grid.nearest(x, y, 4 * SEAT_PITCH)] ?? s) === s;
      const size = this.pitch < ROWS_FROM ? SMALL : 13;
      return this.#beside({ kind: 'section', of: s, text, size }, [...this.#edges(section), ...sidesOf(section.box, this.pitch < ROWS_FROM ? 0 : 2 * SEAT_PITCH)], isNearest, s);
    }
    const { full, two, largest } = (this.#style ??= this.#decideStyle());
    for (const place of this.#inside(full ? text : shortName(text), two ? this.countOf(section.seats, false) : '', outline, section)) {
      const label = place.size <= largest && this.#placeIfFree({ kind: 'section', of: s, ...place });
      if (label) return label;
    }
    return layout.outlines.size > FEW_SECTIONS ? null : this.#beside({ kind: 'section', of: s, text, size: SMALL }, sidesOf(outline.box), () => true);
  }

  /** Returns points on a section's first and last row, the middles first, each with the direction away from the other row. */
  #edges({ rows }) {
    const { chart } = this;
    const along = (r, part) => {
      const { first, count } = chart.rows[r];
      const [i, j] = [Math.floor, Math.ceil].map((round) => first + round((count - 1) * part));
      return { x: (chart.x[i] + chart.x[j]) / 2, y: (chart.y[i] + chart.y[j]) / 2 };
    };
    return (chart.rows[rows[0]].kind === 'table' ? [] : [0.5, 0.2, 0.8]).flatMap((part) => {
      const [a, b] = [along(rows[0], part), along(rows.at(-1), part)];
      const length = Math.hypot(b.x - a.x, b.y - a.y);
      const [dx, dy] = [(b.x - a.x) / length, (b.y - a.y) / length];
      return length > 0 ? [{ ...a, dx: -dx, dy: -dy }, { ...b, dx, dy }] : [];
    });
  }

  /** Puts a label next to one of some points, in its direction, where there is room. `own` is the section whose outline it may touch. */
  #beside(label, points, accepts, own = -1) {
    const [w, h] = label.text ? this.#halfSize(label.text, label.size) : [label.size / 2 / this.scale, label.size / 2 / this.scale];
    const { left, right } = grown(this.layout.box, SEAT_PITCH + 10 / this.scale); // what is in view when all of the floor is
    const boxFor = (x, y, dx, dy, gap) => {
      const away = Math.abs(dx) * w + Math.abs(dy) * h + (this.overview ? 0 : SEAT_RADIUS + 1.5) + gap / this.scale;
      return boxAt(Math.max(left + w, Math.min(right - w, x + dx * away)), y + dy * away, w, h);
    };
    for (const { x, y, dx, dy } of points) {
      for (const gap of new Set([[5, 12, 19].find((px) => !this.#straddles(own, boxFor(x, y, dx, dy, px))) ?? 5, 5, 1])) {
        const box = boxFor(x, y, dx, dy, gap);
        const taken = accepts(middleOf(box)) && this.#placeIfFree({ ...label, box }, ({ role, section }) => role !== 'section' || (section !== own && this.layout.seatsFrom > 0));
        if (taken) return taken;
      }
    }
    return null;
  }

  /** Reports whether the outline that the chart draws for a section runs through a box. */
  #straddles(s, box) {
    const outline = this.layout.outlines.get(s);
    return outline?.rim === 0 && outline.polygons.some((points) => crosses(points, grown(box, 2 / this.scale)));
  }

  /** Shows from afar that a section has wheelchair places: on one of them, or where seats are drawn, next to one. */
  #badge(s) {
    const { chart, layout } = this;
    const places = layout.wheelchairs.filter((i) => chart.section[i] === s);
    /** @type {Omit<Label, 'box'>} */
    const label = { kind: 'wheelchair', of: s, text: '', size: this.pitch < 1.2 ? BADGE - 4 : BADGE };
    for (const i of new Set([places[0], places.at(-1)].filter((seat) => seat >= 0))) {
      const [x, y] = [chart.x[i], chart.y[i]];
      const taken = this.#placeIfFree({ ...label, box: boxAt(x, y, label.size / 2 / this.scale) }) ?? this.#beside(label, sidesOf(boxAt(x, y)), () => true, s);
      if (taken) return taken;
    }
    return null;
  }

  /** Puts a table's name in the middle of its seats. */
  #table(r) {
    const { chart } = this;
    const { first, count, name } = chart.rows[r];
    const mean = (values) => values.subarray(first, first + count).reduce((sum, v) => sum + v, 0) / count;
    const top = this.layout.tables.get(r);
    if (top?.text) return null;
    const { x, y } = top ?? { x: mean(chart.x), y: mean(chart.y) };
    const text = cut(name, 14);
    for (const size of SIZES.filter((px) => px <= Math.max(9, this.pitch * 0.7))) {
      const label = this.#placeIfFree({ kind: 'table', of: r, text, size, box: boxAt(x, y, ...this.#halfSize(text, size)) });
      if (label) return label;
    }
    return null;
  }

  /** Puts a row's name before its first and after its last seat, in line with the row. A box is named once, outside its wall if it has one. */
  #row(r) {
    const { x, y, rows } = this.chart;
    const { first, count, name, kind } = rows[r];
    const last = first + count - 1;
    const text = cut(name, 14);
    const size = this.pitch < 16 ? 9 : this.pitch < 26 ? SMALL : 13;
    const [w, h] = this.#halfSize(text, size);
    const wall = this.layout.tables.get(r);
    for (const side of wall ? sidesOf(wall.box) : []) {
      const label = this.#placeIfFree({ kind: 'row', of: r, text, size, box: boxAt(side.x + side.dx * (w + 1), side.y + side.dy * (h + 1), w, h) });
      if (label) return [label];
    }
    const end = (i, neighbour, sign) => {
      const length = count > 1 ? Math.hypot(x[i] - x[neighbour], y[i] - y[neighbour]) : 0;
      const [dx, dy] = length ? [(x[i] - x[neighbour]) / length, (y[i] - y[neighbour]) / length] : [sign, 0];
      const away = Math.min((w + SEAT_RADIUS) / Math.abs(dx), (h + SEAT_RADIUS) / Math.abs(dy)) + Math.min(2.5, this.pitch / 10);
      return this.#placeIfFree({ kind: 'row', of: r, text, size, box: boxAt(x[i] + dx * away, y[i] + dy * away, w, h * 0.8) });
    };
    const before = end(first, first + 1, -1);
    return before && (kind || count < 4) ? [before] : [before, end(last, last - 1, 1)];
  }
}

/** Returns the middles of a box's sides, each with its direction. @param {Box} box @param {number} [aside]  more distance on the left and right */
function sidesOf(box, aside = 0) {
  const { x, y } = middleOf(box);
  return [{ x, y: box.top, dx: 0, dy: -1 }, { x, y: box.bottom, dx: 0, dy: 1 }, { x: box.left - aside, y, dx: -1, dy: 0 }, { x: box.right + aside, y, dx: 1, dy: 0 }];
}

/** Shortens a name. The list and the tooltip have the full one. */
function cut(name, most) {
  const letters = [...name];
  return letters.length > most ? `${letters.slice(0, most - 1).join('').trimEnd()}…` : name;
}

/** Returns the part of a section's name with the number: `114` of `north-114`. */
function shortName(name) {
  return /[^\s_-]*\d[^\s_-]*$/.exec(name)?.[0] ?? name;
}
