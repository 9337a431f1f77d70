import { readChart, type Chart } from '../../../../../web/static/event/chart.js';
import { SEAT_RADIUS } from '../../../../../web/static/event/units.js';
import { mix, parse } from '../../../../../web/static/map/colour.js';
import type { Pictures } from '../../../../../web/static/map/drawings/pictures.js';
import { Floor, type Look } from '../../../../../web/static/map/floor.js';
import { SYMBOLS_FROM } from '../../../../../web/static/map/layout/labelplan.js';
import type { Theme } from '../../../../../web/static/map/theme.js';
import type { Viewport } from '../../../../../web/static/map/viewport.js';
import { House } from '../../map/house';
import { saleOf } from '../../map/renderer';
import type { Box } from '../geometry/plane';
import { publishedUnit, toChart } from '../model/chart';
import type { Design, Key } from '../model/design';

/** The seat distance from which seats are painted in place of their sections, CSS pixels. Buyers must come nearer. */
const SEATS_FROM = 2;

/** One floor of a design, as the buyers' renderer has it. */
export class Scene {
  readonly chart: Chart;
  readonly floor: Floor;
  /** The renderer's units in one unit of the design. It scales each chart to its usual seat distance, so this changes with the design. */
  readonly factor: number;

  constructor(readonly design: Design, readonly floorName: string, readonly pictures: Pictures) {
    this.chart = readChart(toChart(withFloor(design, floorName)));
    this.factor = this.chart.unit / publishedUnit(design);
    const sale = saleOf(House.empty(this.chart));
    const words = { ...sale.words, left: () => '' } as unknown as typeof sale.words;
    this.floor = new Floor({ ...sale, words, counts: false }, this.chart.floors.findIndex(({ name }) => name === floorName), pictures);
    this.floor.layout.seatsFrom = Math.min(this.floor.layout.seatsFrom, SEATS_FROM);
    this.floor.labels.flagsFrom = SYMBOLS_FROM; // show a seat's flags early, so that painting one has a visible effect
  }

  /** In the design's units. */
  get seatRadius(): number {
    return SEAT_RADIUS / this.factor;
  }

  /** The blocks that the renderer makes up for areas without a shape, in the design's units. */
  get blocks(): Map<Key, Box> {
    const { chart, factor } = this;
    const scaled = ({ left, top, right, bottom }: Box) => ({ left: left / factor, top: top / factor, right: right / factor, bottom: bottom / factor });
    return new Map(this.floor.layout.areas.filter(({ drawn }) => !drawn).map(({ k, box }) => [chart.areas[k].id, scaled(box)]));
  }

  /** Converts a viewport from the design's units to the renderer's. */
  viewOf(view: Viewport): Viewport {
    return Object.assign(view.copy(), { scale: view.scale / this.factor });
  }

  lookIn(theme: Theme): Look {
    return { theme, categories: this.chart.categories.map(({ name, color }) => (name ? parse(color) : mix(theme.ground, theme.muted, 0.55))) };
  }
}

/** A chart has only the floors that a section or an area is on, so an empty floor gets a section without seats. No name has a NUL. */
function withFloor(design: Design, floor: string): Design {
  if ([...design.sections, ...design.areas].some((part) => part.floor === floor)) return design;
  return { ...design, sections: [...design.sections, { key: '#', name: '\0', floor, rows: [] }] };
}
