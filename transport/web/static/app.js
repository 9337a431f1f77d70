/** Usher's own page: it chooses the event, shows its name, and leaves all else to the elements. */
import './elements.js';
import { pollDelay } from './client/backoff.js';
import { browserStorage } from './client/kept.js';
import { button, dialog } from './elements/controls.js';
import { focusAgain, focusedKey, h } from './elements/dom.js';
import { isOver } from './event/sale.js';
import { fateWords } from './event/settings.js';
import { takeToken } from './event/visitor.js';
import { chooseLanguage, loadWords } from './texts/words.js';
import { Usher, UsherError } from './usher.js';

/** @typedef {import('./usher.js').EventInfo} EventInfo */
/** @typedef {import('./texts/words.js').Words} Words */

/** The polling interval while there is no event or the server is not responding, in milliseconds. */
const POLL_INTERVAL_MS = 3000;

const DAY = 86_400_000;

const $ = (id) => document.getElementById(id);
const parameters = new URLSearchParams(location.search);
/** The path below which the server is mounted; '' at the root. */
const server = new URL('.', import.meta.url).pathname.slice(0, -1);
const usher = new Usher({ base: server });

const hasTakenPlace = (event) => Date.parse(event.starts_at) + DAY < Date.now();
const isPast = (event) => isOver(event, Date.now()) || hasTakenPlace(event);
const nameOf = (event) => event.name || event.event_id;
const dateOf = (words, event) => words.facts([words.when(event), fateWords(words, event), hasTakenPlace(event) && words.text('page.over')]);

/** Returns the first events. If all of them are past and more exist, returns the next ones to come. */
async function someEvents() {
  const { items, next } = await usher.events({ limit: 100 }); // web.go makes the page preload this URL
  if (!next || !items.every(isPast)) return items;
  const from = new Date(Date.now() - 2 * DAY).toISOString().slice(0, 10); // two days: in some time zones that day may not be over
  const { items: later } = await usher.events({ limit: 100, from });
  return later.length > 0 ? later : items;
}

/** Waits until there is an event to show, and says so meanwhile. @param {Promise<Words>} whenWorded @returns {Promise<EventInfo[]>} */
async function waitForEvents(whenWorded) {
  for (;;) {
    const found = await someEvents().catch((error) => (error instanceof UsherError ? error : Promise.reject(error)));
    const words = await whenWorded;
    const failed = found instanceof UsherError;
    $('notice').hidden = !failed && (found.length > 0 || Boolean(parameters.get('event')));
    if (!failed && $('notice').hidden) return found;
    $('notice').textContent = failed ? words.explain(found) : words.text('page.no_event');
    await new Promise((resolve) => setTimeout(resolve, pollDelay(POLL_INTERVAL_MS, failed ? found : null)));
  }
}

/** @param {Words} words @param {EventInfo} event @param {EventInfo[]} others */
function showHead(words, event, others) {
  $('event-name').textContent = nameOf(event);
  $('event-when').textContent = dateOf(words, event);
  document.title = `${nameOf(event)} · Usher`;
  const menu = (key, icon, title, open) => button('chip', key, title, open, { icon, 'aria-haspopup': 'dialog' });
  const focused = focusedKey($('menus'));
  $('menus').replaceChildren(...[
    others.some((e) => e.event_id !== event.event_id) && menu('events', 'calendar', words.text('page.events'), () => showEvents(words, event, others)),
    menu('my-tickets', 'ticket', words.text('page.tickets'), () => showTickets(words, event)),
  ].filter(Boolean));
  focusAgain($('menus'), focused);
}

/** @param {Words} words @param {EventInfo} shown @param {EventInfo[]} others */
function showEvents(words, shown, others) {
  const isShown = (e) => e.event_id === shown.event_id;
  const events = others.some(isShown) ? others.map((e) => (isShown(e) ? shown : e)) : [shown, ...others];
  const link = (e) => h('a', { href: addressOf(e.event_id), 'aria-current': isShown(e) ? 'page' : undefined },
    h('strong', {}, h('bdi', {}, nameOf(e))), h('span', {}, dateOf(words, e)));
  const box = dialog(document.body, words, words.text('page.other_event'), h('ul.events', {}, ...events.map((e) => h('li', {}, link(e)))));
  box.querySelector('[aria-current]').scrollIntoView({ block: 'nearest' });
}

/**
 * Opens a dialog with the buyer's tickets. <usher-tickets> gets the buyer's token from the page's other elements.
 *
 * @param {Words} words
 * @param {EventInfo} event
 */
function showTickets(words, event) {
  dialog(document.body, words, words.text('page.tickets'), h('usher-tickets', { server, event: event.event_id }));
}

/** Returns the page's address for another event. It keeps only the language. @param {string} eventId */
function addressOf(eventId) {
  return `?${new URLSearchParams({ event: eventId, ...(parameters.has('lang') && { lang: parameters.get('lang') }) })}`;
}

async function start() {
  const session = browserStorage('sessionStorage');
  const token = takeToken(session);
  // A shop's link to the page that is already open changes only the fragment.
  addEventListener('hashchange', () => takeToken(session) !== token && location.reload());

  const whenWorded = loadWords(parameters.get('lang') || chooseLanguage(navigator.languages)).then((words) => {
    Object.assign(document.documentElement, { lang: words.lang, dir: words.dir });
    return words;
  });
  const others = await waitForEvents(whenWorded);
  const words = await whenWorded;
  const eventId = parameters.get('event') || (others.find((e) => !isPast(e)) ?? others[0]).event_id;

  document.addEventListener('usher-event', ({ detail: event }) => {
    // The event changes when the waiting room admits the buyer to another event of the series.
    if (event.event_id !== eventId) history.replaceState(null, '', addressOf(event.event_id));
    showHead(words, event, others);
  });
  const queue = document.querySelector('usher-queue');
  if (parameters.get('return_url')) queue.setAttribute('return-url', parameters.get('return_url'));
  for (const element of [document.querySelector('usher-seat-map'), queue, document.querySelector('usher-checkout')]) {
    Object.assign(element, { server, token, options: { reads: usher.reads || undefined }, event: eventId });
  }
}

start();
