import { ACCESSIBLE, RESTRICTED } from '../event/chart.js';
import { css, inkOn, mix } from './colour.js';
import { SEAT_RADIUS } from './seatlayer.js';

const FONT = 'system-ui, -apple-system, "Segoe UI", Roboto, "Helvetica Neue", sans-serif';

/** Seat distances, in CSS pixels, from which there is room for seat numbers and for row names. */
const NUMBERS_FROM = 21;
const ROWS_FROM = 14;

/** The texts on the map: from afar the sections and how much is left of them, close up row names and seat numbers. */
export class Labels {
  /** @param {HTMLCanvasElement} canvas @param {import('./ground.js').Ground} ground @param {import('../texts/words.js').Words} words */
  constructor(canvas, chart, seats, grid, ground, words) {
    this.g = canvas.getContext('2d');
    this.canvas = canvas;
    this.chart = chart;
    this.seats = seats;
    this.grid = grid;
    this.ground = ground;
    this.words = words;
  }

  draw(view, dpr, solid, look) {
    const { g } = this;
    g.setTransform(1, 0, 0, 1, 0, 0);
    g.clearRect(0, 0, this.canvas.width, this.canvas.height);
    g.setTransform(dpr, 0, 0, dpr, 0, 0);
    g.direction = this.words.dir;
    g.textAlign = 'center';
    g.textBaseline = 'middle';
    this.taken = [];
    for (const s of this.ground.stages) this.#stage(s, view, look.theme);
    this.ground.areas.forEach((a, k) => this.#area(a, this.seats.free[k], view, look.theme));
    if (view.pitch >= ROWS_FROM) this.#rows(view, look.theme);
    if (view.pitch >= NUMBERS_FROM) this.#numbers(view, look);
    else this.#sections(view, solid, look);
  }

  #stage(s, view, theme) {
    const p = view.toScreen(s.x, s.y);
    const size = Math.min(22, s.w * view.scale * 0.3);
    if (size < 9 || !s.labelled) return;
    this.g.font = `600 ${size}px ${FONT}`;
    this.g.fillStyle = css(theme.muted);
    this.g.fillText(this.words.text('map.stage'), p.x, p.y);
    this.taken.push({ left: p.x - size * 2, right: p.x + size * 2, top: p.y - size, bottom: p.y + size });
  }

  #area(area, free, view, theme) {
    const { box } = area;
    const p = view.toScreen((box.left + box.right) / 2, (box.top + box.bottom) / 2);
    const size = Math.min(16, ((box.bottom - box.top) * view.scale) / 4);
    if (size < 7) return;
    this.g.fillStyle = css(theme.ink);
    this.g.font = `600 ${size}px ${FONT}`;
    this.g.fillText(area.name, p.x, p.y - size * 0.6);
    this.g.font = `${size * 0.8}px ${FONT}`;
    const left = free === null ? this.words.number(area.capacity) : this.words.left(free);
    this.g.fillText(this.words.text('area.standing', { what: left }), p.x, p.y + size * 0.6);
  }

  /** Draws the names of large sections first. Where two labels would overlap, the second is left out. */
  #sections(view, solid, look) {
    const inView = this.chart.sections.map((_, s) => s).filter((s) => this.#inView(s, view));
    inView.sort((a, b) => this.chart.sections[b].seats - this.chart.sections[a].seats || a - b);
    // Either all full names or all short ones: a mixture would look like two kinds of sections.
    const full = inView.filter((s) => this.#fits(this.chart.sections[s].name, s, view));
    const names = full.length * 5 >= inView.length * 4 ? (s) => this.chart.sections[s].name : (s) => shortName(this.chart.sections[s].name);
    for (const s of inView) this.#section(s, names(s), view, solid, look);
  }

  #inView(s, view) {
    const section = this.chart.sections[s];
    if (!section.box) return false;
    const p = view.toScreen(section.x, section.y);
    return p.x > -60 && p.y > -30 && p.x < view.width + 60 && p.y < view.height + 30;
  }

  /** Sets the font for the section's label. @returns {number} its size */
  #size(s, view) {
    const { w, h } = this.chart.sections[s].room;
    const size = Math.max(9.5, Math.min(15, h * view.scale * 0.34, w * view.scale * 0.3));
    this.g.font = `650 ${size}px ${FONT}`;
    return size;
  }

  #fits(name, s, view) {
    const { w, h } = this.chart.sections[s].room;
    const size = this.#size(s, view);
    return h * view.scale >= size * 0.9 && this.g.measureText(name).width <= w * view.scale * 1.02;
  }

  #section(s, name, view, solid, { theme, categories }) {
    if (!this.#fits(name, s, view)) return;
    const { g } = this;
    const section = this.chart.sections[s];
    const size = this.#size(s, view);
    const p = view.toScreen(section.x, section.y);
    const wide = section.room.w * view.scale;
    const two = section.room.h * view.scale > size * 2.4;
    const half = { w: g.measureText(name).width / 2, h: size * (two ? 1.1 : 0.6) };
    const place = { left: p.x - half.w, right: p.x + half.w, top: p.y - half.h, bottom: p.y + half.h };
    if (this.taken.some((t) => overlap(t, place))) return;
    this.taken.push(place);
    const under = solid > 0.5 ? this.ground.fill(s, theme, categories) : null;
    this.#write(name, p.x, two ? p.y - size * 0.5 : p.y, under, theme);
    const left = this.seats.left(s);
    const count = left ? this.words.number(left) : this.words.text('map.sold_out');
    g.font = `450 ${Math.max(8.5, size * 0.82)}px ${FONT}`;
    if (two && g.measureText(count).width <= wide) this.#write(count, p.x, p.y + size * 0.6, under, theme);
  }

  /** Draws a text. On a fill its colour is chosen for contrast; over seats it has an outline in the background's colour. */
  #write(text, x, y, under, theme) {
    const { g } = this;
    if (under === null) {
      g.lineJoin = 'round';
      g.lineWidth = 4;
      g.strokeStyle = css(theme.ground);
      g.strokeText(text, x, y);
    }
    g.fillStyle = under === null ? css(theme.ink) : css(inkOn(under));
    g.fillText(text, x, y);
  }

  /** Draws each row's name before its first and after its last seat, in line with the row. */
  #rows(view, theme) {
    const { chart, g } = this;
    const size = Math.min(13, view.pitch * 0.5);
    g.font = `600 ${size}px ${FONT}`;
    g.fillStyle = css(theme.muted);
    const rows = new Set();
    this.grid.runs(view.visible(30), (items, from, to) => {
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
      for (const [i, sign] of [[row.first, -1], [last, 1]]) {
        const p = view.toScreen(chart.x[i] + sign * ux * off, chart.y[i] + sign * uy * off);
        if (p.x > -20 && p.y > -20 && p.x < view.width + 20 && p.y < view.height + 20) g.fillText(name, p.x + sign * further, p.y);
      }
    }
  }

  #numbers(view, { theme, categories, heat }) {
    const { chart, g, seats } = this;
    const size = Math.min(14, view.pitch * 0.36);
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

function overlap(a, b) {
  return a.left < b.right && a.right > b.left && a.top < b.bottom && a.bottom > b.top;
}
