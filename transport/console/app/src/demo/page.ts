// What the panel does to the buyers' page, which knows nothing of the panel.
import type { Visit } from '../../../../web/static/elements/visit.js';

type SeatMap = HTMLElement & { event: string; show: (visit: Visit | null) => Promise<void>; refreshToken: () => Promise<void> };

const map = document.querySelector<SeatMap>('usher-seat-map')!;

/** Reports whether the page shows an event. It is also true while the page has not yet chosen one. */
export const showsEvent = (id: string) => !map.event || map.event === id;

export function addressOf(eventId: string): string {
  const lang = new URLSearchParams(location.search).get('lang');
  return `/?${new URLSearchParams({ event: eventId, ...(lang && { lang }) })}`;
}

export const openEvent = (id: string) => location.assign(addressOf(id));

/** Adds the styles that fit the map into the room that the panel leaves. */
export async function restyleMap(): Promise<void> {
  await customElements.whenDefined('usher-seat-map');
  map.shadowRoot!.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href: '/demo/map.css' }));
}

/** Tells the styles of the page and of the map whether the panel is open. */
export function markOpen(isOpen: boolean): void {
  for (const element of [document.body, map]) element.classList.toggle('engine-open', isOpen);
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
}

let hasShownHeat = false;

/** Switches the heat on, once, as soon as the map has the switch. The setting is not stored, so other events look as before. */
export function showHeat(): void {
  const button = map.shadowRoot?.querySelector<HTMLElement>('#heat');
  if (hasShownHeat || !button) return;
  hasShownHeat = true;
  if (button.ariaPressed === 'true') return;
  button.click();
  watched?.store.removeItem('usher.heat');
}
