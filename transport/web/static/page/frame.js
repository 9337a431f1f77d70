/** What the event's page, the venue's page and an order's page share: their addresses, the header, and the room below it. */
import { dialog } from '../elements/controls.js';
import { announcer, h } from '../elements/dom.js';
import { loadSeason } from '../elements/lazy.js';
import { Looks } from '../elements/looks.js';
import { venueLogo } from '../elements/venue.js';
import ticketStyle from '../tickets/tickets.css';
import surfaceStyle from './surface.css';

export const $ = (id) => document.getElementById(id);
export const parameters = new URLSearchParams(location.search);

/** The venue that the header shows. @type {import('../usher.js').Venue|undefined} */
let shown;

/** Returns the address of another page. It keeps only the language. @param {{event: string, package?: string}|{venue: string}} page */
export function addressOf(page) {
  return `?${new URLSearchParams({ ...page, ...(parameters.has('lang') && { lang: parameters.get('lang') }) })}`;
}

/** @param {string} title */
export function showTitle(title) {
  $('event-name').replaceChildren(h('bdi', {}, title));
  document.title = title === shown?.name ? title : `${title} · ${shown?.name ?? 'Usher'}`;
}

/** Puts a venue's logo and name in place of Usher's. @param {import('../usher.js').Usher} usher @param {import('../usher.js').Venue|undefined} venue @param {boolean} [linked]  false on the venue's own page */
export function showVenue(usher, venue, linked = true) {
  if (!venue || venue === shown) return;
  shown = venue;
  if (venue.logo_sha256) $('brand').replaceChildren(venueLogo(usher, venue));
  if (linked) Object.assign($('venue-name'), { textContent: venue.name, href: addressOf({ venue: venue.venue_id }), hidden: !venue.name });
  showTitle($('event-name').textContent);
}

/** Opens the calendar of an event's run. @param {import('../usher.js').Usher} usher @param {import('../texts/words.js').Words} words @param {import('../usher.js').EventInfo} event */
export function showDates(usher, words, event) {
  const box = h('div.run', { 'aria-busy': true });
  dialog(document.body, words, words.text('run.dates'), box);
  loadSeason().then(({ calendar }) => calendar(box, { usher, words, event, addressOf })).catch(() => box.append(h('p', { role: 'alert' }, words.text('error.network')))).finally(() => box.removeAttribute('aria-busy'));
}

/** Replaces the elements with an empty box that has their styles, until `close`. @param {import('../texts/words.js').Words} words */
export function openSurface({ lang, dir }) {
  const [polite, urgent] = ['status', 'alert'].map((role) => h('div.visually-hidden', { role }));
  const [host, box] = [h('div', { id: 'surface' }), h('section.stack.surface')];
  const frame = h('div.frame', { lang, dir }, box, polite, urgent);
  host.attachShadow({ mode: 'open' }).append(frame);
  document.body.classList.add('scrolls');
  const main = document.querySelector('main');
  const [elements, ending] = [[...main.children], new AbortController()];
  main.replaceChildren(host);
  new Looks(host, ticketStyle + surfaceStyle).follow(frame, ending.signal);
  const close = () => {
    ending.abort();
    document.body.classList.remove('scrolls');
    main.replaceChildren(...elements);
  };
  return { host, frame, box, close, signal: ending.signal, announce: announcer(polite, urgent) };
}
