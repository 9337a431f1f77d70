import { SEAT_RADIUS } from '../event/units.js';
import { css, inkOn, mix } from './colour.js';
import { FONT } from './drawings/painter.js';

/** @typedef {"selected"|"mine"|"dropped"|"booked"|"lost"} Mark  dropped: held, until a change that removes it is accepted */

/** Returns the radius of a marked seat, CSS pixels. Zoomed out, it is larger than the seat. @param {import('./viewport.js').Viewport} view */
export function markRadius(view) {
  return Math.max(4.5, SEAT_RADIUS * view.scale);
}

/** The buyer's own seats. They are painted into the tiles, so they cost nothing while the map moves. */
export class Marks {
  /** By seat. @type {Map<number, Mark>} */
  marked = new Map();

  /** The buyer's standing places, by area. @type {Map<number, number>} */
  places = new Map();

  /** @param {import('../event/chart.js').Chart} chart */
  constructor(chart) {
    this.chart = chart;
  }

  /** @param {Map<number, Mark>} marked @returns {number[]} the seats that look different now */
  replace(marked) {
    const before = this.marked;
    this.marked = marked;
    return [...new Set([...before.keys(), ...marked.keys()])].filter((i) => before.get(i) !== marked.get(i));
  }

  /** @param {OffscreenCanvasRenderingContext2D} g @param {import('./viewport.js').Viewport} view @param {number} dpr @param {import('./theme.js').Theme} theme @param {import('./floor.js').Floor} floor */
  draw(g, view, dpr, theme, floor) {
    const r = markRadius(view);
    const seen = view.visible((2 * r) / view.scale);
    g.setTransform(dpr, 0, 0, dpr, 0, 0);
    for (const [i, mark] of this.marked) {
      if (floor.hasSeatIn(i, seen)) drawMark(g, view.toScreen(this.chart.x[i], this.chart.y[i]), r, mark, theme);
    }
    for (const { k, box } of floor.layout.areas) {
      const count = this.places.get(k);
      if (count) drawCount(g, view.toScreen((box.left + box.right) / 2, box.top), floor.sale.words.number(count), theme);
    }
  }
}

/** Marks differ in shape as well as colour: a tick for chosen, a dot in a ring for held, an empty ring for dropped, a star for bought, a crossed ring for lost. */
function drawMark(g, { x, y }, r, mark, theme) {
  if (mark === 'lost') {
    ring(g, x, y, r, theme.ink, 1.5);
    g.beginPath();
    g.moveTo(x - r, y - r);
    g.lineTo(x + r, y + r);
    g.moveTo(x + r, y - r);
    g.lineTo(x - r, y + r);
    g.stroke();
    return;
  }
  const fill = mark === 'selected' ? theme.selected : theme.mine;
  disc(g, x, y, r * 1.16 + 2.5, theme.ground);
  if (mark === 'dropped') return ring(g, x, y, r, fill, Math.max(2, r * 0.3));
  disc(g, x, y, r * 1.16, fill);
  g.strokeStyle = g.fillStyle = css(mark === 'selected' ? theme.selectedInk : inkOn(fill));
  if (mark === 'mine') {
    ring(g, x, y, r * 0.86, mix(fill, inkOn(fill), 0.9), Math.max(1.2, r * 0.12));
    disc(g, x, y, r * 0.3, inkOn(fill));
  } else if (mark === 'booked') star(g, x, y, r * 0.85);
  else tick(g, x, y, r);
}

/** Draws a tick and the number of the buyer's places on the upper edge of an area. */
function drawCount(g, { x, y }, count, theme) {
  g.font = `600 13px ${FONT}`;
  const half = g.measureText(count).width / 2 + 15;
  g.fillStyle = css(theme.selected);
  g.beginPath();
  g.roundRect(x - half, y - 11, 2 * half, 22, 11);
  g.fill();
  g.strokeStyle = g.fillStyle = css(theme.selectedInk);
  tick(g, x - half + 12, y, 9);
  g.fillText(count, x + 6, y + 1);
}

export function ring(g, x, y, r, colour, width) {
  g.strokeStyle = css(colour);
  g.lineWidth = width;
  g.beginPath();
  g.arc(x, y, r, 0, Math.PI * 2);
  g.stroke();
}

function disc(g, x, y, r, colour) {
  g.fillStyle = css(colour);
  g.beginPath();
  g.arc(x, y, r, 0, Math.PI * 2);
  g.fill();
}

function tick(g, x, y, r) {
  g.lineWidth = Math.max(1.5, r * 0.22);
  g.lineCap = g.lineJoin = 'round';
  g.beginPath();
  g.moveTo(x - r * 0.48, y + r * 0.04);
  g.lineTo(x - r * 0.12, y + r * 0.4);
  g.lineTo(x + r * 0.5, y - r * 0.36);
  g.stroke();
}

function star(g, x, y, r) {
  g.beginPath();
  for (let k = 0; k < 10; k++) {
    const a = -Math.PI / 2 + (k * Math.PI) / 5;
    const d = k % 2 ? r * 0.45 : r;
    g.lineTo(x + d * Math.cos(a), y + d * Math.sin(a));
  }
  g.fill();
}
