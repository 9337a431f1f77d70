import { h } from '../elements/dom.js';
import { css } from './colour.js';
import { Viewport } from './viewport.js';

/** The longest side of the picture: a part of the map's shorter side, within limits, CSS pixels. */
const SIDE = { part: 0.24, least: 84, most: 148 };
/** The inset appears at this multiple of the scale at which the whole floor fits. */
const FROM_ZOOM = 1.5;
/** The least size of the frame, CSS pixels. */
const SMALLEST_FRAME = 8;

/** The minimap shown when zoomed in: a small picture of the floor with a frame around the visible part, and the section's name. */
export class Inset {
  /** The view of the picture; null if that is out of date. @type {Viewport|null} */
  #view = null;

  /** @param {HTMLElement} host @param {(x: number, y: number) => void} goTo  a point of the chart */
  constructor(host, goTo) {
    this.canvas = h('canvas');
    this.window = h('i');
    this.name = h('b');
    const onclick = ({ offsetX, offsetY }) => {
      const at = this.#view?.toWorld(offsetX, offsetY);
      if (at) goTo(at.x, at.y);
    };
    this.picture = h('div', { onclick }, this.canvas, this.window);
    this.element = host.appendChild(h('div.inset', { 'aria-hidden': 'true', hidden: true }, this.picture, this.name));
  }

  /** Invalidates the picture, so that it is repainted when it is next shown. */
  spoil() {
    this.#view = null;
  }

  /** @param {Viewport} view  of the map @param {import('./floor.js').Floor} floor @param {number} dpr @param {import('./floor.js').Look} look */
  follow(view, floor, dpr, look) {
    const hidden = view.scale < view.fitScale() * FROM_ZOOM;
    if (this.element.hidden !== hidden) this.element.hidden = hidden;
    if (hidden) return;
    if (!this.#view) this.paint(view, floor, dpr, look);
    const { scale } = this.#view;
    const middle = view.middle;
    const at = this.#view.toScreen(middle.x, middle.y);
    const [width, height] = [view.width, view.height - view.covered].map((side) => Math.max(SMALLEST_FRAME, Math.round((side * scale) / view.scale)));
    Object.assign(this.window.style, { width: `${width}px`, height: `${height}px`, transform: `translate(${at.x - width / 2}px, ${at.y - height / 2}px)` });
    const { chart, grid } = floor.layout;
    const name = chart.sections[chart.section[grid.nearest(middle.x, middle.y, Math.min(view.width, view.height) / 3 / Math.max(2, view.scale))]]?.title ?? '';
    if (this.name.textContent !== name) this.name.textContent = name;
  }

  /** @param {Viewport} map @param {import('./floor.js').Floor} floor @param {number} dpr @param {import('./floor.js').Look} look */
  paint(map, floor, dpr, look) {
    const { box } = floor.layout;
    const side = Math.max(SIDE.least, Math.min(SIDE.most, Math.min(map.width, map.height) * SIDE.part));
    const shape = Math.max(0.5, Math.min(2, (box.right - box.left + 1) / (box.bottom - box.top + 1)));
    // A tall chart gets more width than it needs, for the name below it.
    const [width, height] = [Math.max(SIDE.least, side * Math.min(1, shape)), side / Math.max(1, shape)].map(Math.round);
    const view = (this.#view = new Viewport(box));
    view.resize(width, height, { top: 5, side: 5, bottom: 5 });
    const g = new OffscreenCanvas(Math.round(width * dpr), Math.round(height * dpr)).getContext('2d', { willReadFrequently: true });
    g.fillStyle = css(look.theme.ground);
    g.fillRect(0, 0, g.canvas.width, g.canvas.height);
    floor.ground.draw(g, view, dpr, true, look);
    Object.assign(this.canvas, { width: g.canvas.width, height: g.canvas.height }).getContext('bitmaprenderer').transferFromImageBitmap(g.canvas.transferToImageBitmap());
    Object.assign(this.picture.style, { width: `${width}px`, height: `${height}px` });
  }
}
