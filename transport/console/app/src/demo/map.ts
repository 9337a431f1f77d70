// Makes the buyers' map show a rush. It reaches into the map, so that the buyers' page needs no code for the demo.
import type { Visit } from '../../../../web/static/elements/visit.js';
import type { Floor } from '../../../../web/static/map/floor.js';
import { SeatLayer } from '../../../../web/static/map/seatlayer.js';
import { map } from './page';

/** Adds the styles that fit the map into the room that the panel leaves. */
export async function restyleMap(): Promise<void> {
  const [response] = await Promise.all([fetch('/demo/map.css'), customElements.whenDefined('usher-seat-map')]);
  const sheet = await new CSSStyleSheet().replace(await response.text());
  map.shadowRoot!.adoptedStyleSheets.push(sheet);
}

let watched: Visit | null = null;

/**
 * Keeps the map live. To spare the server, the page of a buyer in a large crowd closes its websocket and polls the seats every 45 s,
 * and the visitor would miss the whole rush.
 */
export async function keepMapLive(): Promise<void> {
  await customElements.whenDefined('usher-seat-map');
  const show = map.show.bind(map);
  map.show = (visit) => {
    watched = visit;
    visit?.whenOpen.then((isOpen) => isOpen && stayConnected(visit));
    return show(visit);
  };
  if (map.event) await map.refreshToken(); // the page was faster, so it has to begin its visit again
}

function stayConnected(visit: Visit) {
  visit.live!.letMapsWait(false);
  visit.live!.letMapsWait = () => {};
  visit.wantMap(true);

  // Far back in a line, the queue's list of what is left is up to 25 s old, and would contradict the map.
  visit.on('change', () => {
    for (const topic of visit.live!.topics.values()) if ('standby' in topic && topic.standby) Object.assign(topic.standby, { near: true });
  }, visit.signal);
}

let heat: 'untouched' | 'on' | 'left alone' = 'untouched';

/** Switches the heat on when a rush runs, and off when it ends, but only once each, so that the visitor can overrule it. */
export function followRushWithHeat(isRunning: boolean): void {
  const button = map.shadowRoot?.querySelector<HTMLElement>('#heat');
  if (!button) return;
  const isOn = button.getAttribute('aria-pressed') === 'true';
  if (isRunning && heat === 'untouched') {
    showSoldUnderHeat();
    heat = isOn ? 'left alone' : 'on';
    if (isOn) return;
    button.click();
    watched?.store.removeItem('usher.heat'); // other events look as before
  } else if (!isRunning && heat === 'on') {
    heat = 'left alone';
    if (isOn) button.click();
  }
}

/** Zoomed out, the map shows either the heat or which seats are taken. The visitor should see the stadium both glow and fill. */
function showSoldUnderHeat() {
  const { floor } = map.shadowRoot!.querySelector<HTMLElement & { seatMap: { floor: Floor } }>('#map')!.seatMap;
  const { sale, ground, layout } = floor;
  // The layer skips sections without free seats, which are grey unless they are hot.
  const range = Object.assign(Object.create(sale.range), { left: (section: number) => sale.range.left(section) || sale.heat.ofSection(section) });
  const seats = new SeatLayer({ ...sale, range }, layout.grid);
  const drawGround = ground.draw.bind(ground);
  ground.draw = (g, view, dpr, overview, look) => {
    drawGround(g, view, dpr, overview, look);
    if (overview && sale.heat.on) seats.drawTaken(g, view, dpr, look);
  };
}
