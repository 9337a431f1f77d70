// Runs the inside of <usher-seat-map> on a chart that has no event: every seat is free, none has a price, and nothing is sent anywhere.
import { Standing } from '../../../../../web/static/checkout/standing.js';
import type { UsherElement } from '../../../../../web/static/elements/element.js';
import { Looks } from '../../../../../web/static/elements/looks.js';
import type { Visit } from '../../../../../web/static/elements/visit.js';
import { readChart } from '../../../../../web/static/event/chart.js';
import { Prices } from '../../../../../web/static/event/prices.js';
import { Seats } from '../../../../../web/static/event/seats.js';
import mapStyle from '../../../../../web/static/map/map.css';
import { MapPanel } from '../../../../../web/static/map/panel.js';
import { Words } from '../../../../../web/static/texts/words.js';
import type { Api } from '../../api/types';

/** A seat or some standing places, as the buyer's basket names them. */
export interface Chosen {
  label: string;
  facts: string;
}

/** @param onChoice  gets all that is chosen, the latest first */
export function showPreview(host: HTMLElement, json: Api['Chart'], onChoice: (chosen: Chosen[]) => void, signal: AbortSignal): void {
  const frame = host.attachShadow({ mode: 'open' }).appendChild(Object.assign(document.createElement('div'), { className: 'frame' }));
  host.toggleAttribute('greedy'); // there is no page to scroll
  const looks = new Looks(host, mapStyle);
  looks.follow(frame, signal);
  new MapPanel(Object.assign(host, { looks }) as UsherElement, frame, visitTo(json, onChoice, signal), signal);
}

/** Returns as much of a visit and its checkout as the map reads. */
function visitTo(json: Api['Chart'], onChoice: (chosen: Chosen[]) => void, signal: AbortSignal): Visit {
  const [chart, words, topics] = [readChart(json), new Words(), new EventTarget()];
  const seats = Object.assign(new Seats(chart), { known: true });
  seats.setFree(chart.areas.map(({ capacity }) => capacity));
  const [selection, standing] = [new Set<number>(), new Standing(chart, seats)];
  const event = { event_id: '', status: 'open' };

  function changed() {
    topics.dispatchEvent(new Event('change'));
    const category = (c: number) => chart.categories[c].label;
    onChoice([
      ...[...selection].reverse().map((i) => ({ label: words.place(chart, i), facts: words.facts([category(chart.category[i]), ...words.flags(chart.flags[i])]) })),
      ...Array.from(standing.chosen, ([k, places]) => ({ label: chart.areas[k].label, facts: words.facts([category(chart.areas[k].category), words.count(0, places)]) })),
    ]);
  }
  const choosing = {
    toggle(seat: number) {
      const { whole, first, count } = chart.rows[chart.row[seat]];
      const had = selection.has(seat);
      for (const i of whole ? Array.from({ length: count }, (_, k) => first + k) : [seat]) selection[had ? 'delete' : 'add'](i);
      changed();
    },
    addPlaces(area: number, by: number) {
      standing.set(area, (standing.chosen.get(area) ?? 0) + by);
      changed();
    },
  };
  const checkout = {
    words, choosing, phase: 'choosing', choice: { selection, standing }, prices: new Prices(event as never, chart), contents: { places: standing.chosen, priceOf: () => undefined },
    marks: () => new Map(Array.from(selection, (seat) => [seat, 'selected'])),
    isOpen: () => true,
  };
  const live = { state: 'idle', focus: () => {}, onState: () => () => {} };
  const on = (topic: string, listener: () => void) => topics.addEventListener(topic, listener, { signal });
  return { chart, seats, words, event, checkout, live, signal, on, link: 'live', covered: 0, visitor: { mayBuy: true }, has: () => true, announce: () => {}, whenOpen: Promise.resolve(true), openSale: async () => true } as unknown as Visit;
}
