import { AVAILABLE, HELD } from '../client/packed.js';
import { h } from '../elements/dom.js';
import { grown } from '../event/box.js';
import { SEAT_RADIUS } from '../event/units.js';
import { css } from './colour.js';

/** The most rings at once. More are a blur, and each is a layer for the browser. */
const MAX_RINGS = 60;

/**
 * Rings that grow and fade around seats that others just took or gave back. They are elements that the browser animates (map.css): a canvas
 * over all of the map would take more than 10 ms in each frame. They do not follow the map, so clear them when it moves.
 */
export class Flashes {
  /** @param {HTMLElement} host @param {import('./floor.js').Sale} sale */
  constructor(host, { chart, seats }) {
    this.element = host.appendChild(h('div.flashes', { 'aria-hidden': 'true', onanimationend: ({ target }) => target.remove() }));
    this.chart = chart;
    this.seats = seats;
  }

  /** @param {number[]} changed @param {import('./viewport.js').Viewport} view @param {import('./floor.js').Look} look @param {import('./floor.js').Floor} floor */
  add(changed, view, { theme, categories }, floor) {
    const { chart, element } = this;
    const far = view.pitch < floor.layout.seatsFrom;
    const seat = SEAT_RADIUS * view.scale;
    const radius = seat + 1 + (far ? 4 : Math.max(8, seat * 0.9)); // at the end of the animation
    const seen = view.visible();
    const shown = changed.filter((i) => floor.hasSeatIn(i, seen) && !(far && floor.labels.covers(grown(floor.boxOf(i), 3 / view.scale))));
    for (const i of shown.slice(0, MAX_RINGS - element.childElementCount)) {
      const { x, y } = view.toScreen(chart.x[i], chart.y[i]);
      const colour = { [AVAILABLE]: categories[chart.category[i]], [HELD]: theme.held }[this.seats.state[i]] ?? theme.muted;
      Object.assign(element.appendChild(h('i')).style, { left: `${x - radius}px`, top: `${y - radius}px`, width: `${2 * radius}px`, color: css(colour) });
    }
  }

  clear() {
    this.element.replaceChildren();
  }
}
