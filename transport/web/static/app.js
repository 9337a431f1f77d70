/** Usher's own page: it chooses the event, shows its name, and leaves the sale to the elements. Its other views are in page/. */
import './elements.js';
import { pollDelay } from './client/backoff.js';
import { browserStorage } from './client/kept.js';
import { button, dialog } from './elements/controls.js';
import { focusAgain, focusedKey, h } from './elements/dom.js';
import { isOver, isStandalone } from './event/sale.js';
import { fateWords } from './event/settings.js';
import { takeToken } from './event/visitor.js';
import { Copies, covers } from './page/copies.js';
import { $, addressOf, parameters, showDates, showTitle, showVenue } from './page/frame.js';
import { keepPage } from './page/offline.js';
import { OrderPage } from './page/orderpage.js';
import { DAY, earliestDate } from './page/programme.js';
import { keepOnlyQueue, showShop } from './page/queuepage.js';
import { venuePage } from './page/venuepage.js';
import { chooseLanguage, loadWords } from './texts/words.js';
import { walletOf } from './tickets/wallet.js';
import { Usher, UsherError } from './usher.js';

/** @typedef {import('./usher.js').EventInfo} EventInfo */
/** @typedef {import('./texts/words.js').Words} Words */

/** The polling interval while there is no event or the server is not responding, in milliseconds. */
const POLL_INTERVAL_MS = 3000;
/** How long a buyer who has saved tickets waits for the server before they see those, in milliseconds. */
const SAVED_AFTER_MS = 6000;

/** The path below which the server is mounted; '' at the root. */
const server = new URL('.', import.meta.url).pathname.slice(0, -1);
const usher = new Usher({ base: server });
const session = browserStorage('sessionStorage');
const copies = new Copies(browserStorage('localStorage'), server, (any) => keepPage(any, server));
/** The visit that the elements show. @type {import('./elements/visit.js').Visit|undefined} */
let current;

const hasTakenPlace = (event) => Date.parse(event.starts_at) + DAY < Date.now();
const isPast = (event) => isOver(event, Date.now()) || hasTakenPlace(event);
const nameOf = (event) => event.name || (event.venue_id === current?.venue?.venue_id && current.venue.name) || event.event_id;
/** A renewal's link opens its package, at whichever night comes next. */
const offerKey = (eventId) => `usher.offer.${(current ? current.o.package : parameters.get('package')) || eventId}`;
const titleOf = (event) => current.season?.name ?? nameOf(event);
const dateOf = (words, event) => words.facts([words.when(event), fateWords(words, event), hasTakenPlace(event) && words.text('page.over')]);

/** Returns the first events. If all of them are past and more exist, returns the next ones to come. */
async function someEvents() {
  const { items, next } = await usher.events({ limit: 100 }); // web.go makes the page preload this URL
  if (!next || !items.every(isPast)) return items;
  const { items: later } = await usher.events({ limit: 100, from: earliestDate() });
  return later.length > 0 ? later : items;
}

/** Waits until there is an event to show, and says so meanwhile. @param {Promise<Words>} whenWorded @param {Promise<EventInfo[]>} first  the request in flight @returns {Promise<EventInfo[]>} */
async function waitForEvents(whenWorded, first) {
  for (let asked = first; ; asked = someEvents()) {
    const found = await asked.catch((error) => (error instanceof UsherError ? error : Promise.reject(error)));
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
  showTitle(titleOf(event));
  const when = current.season?.dates ?? dateOf(words, event);
  const focused = focusedKey(document.querySelector('header'));
  $('event-when').replaceChildren(event.series ? button('dates', 'dates', when, () => showDates(usher, words, event), { icon: 'down', 'aria-haspopup': 'dialog', title: words.text('run.dates') }) : when);
  const menu = (key, icon, title, open) => button('chip', key, title, open, { icon, 'aria-haspopup': 'dialog' });
  $('menus').replaceChildren(...[
    others.some((e) => e.event_id !== event.event_id) && menu('events', 'calendar', words.text('page.events'), () => showEvents(words, event, others)),
    menu('my-tickets', 'ticket', words.text('page.tickets'), () => showTickets(words, event)),
  ].filter(Boolean));
  focusAgain(document.querySelector('header'), focused);
}

/** @param {Words} words @param {EventInfo} shown @param {EventInfo[]} others */
function showEvents(words, shown, others) {
  const isShown = (e) => e.event_id === shown.event_id;
  const events = others.some(isShown) ? others.map((e) => (isShown(e) ? shown : e)) : [shown, ...others];
  const link = (e) => h('a', { href: addressOf({ event: e.event_id }), 'aria-current': isShown(e) ? 'page' : undefined },
    h('strong', {}, h('bdi', {}, nameOf(e))), h('span', {}, dateOf(words, e)));
  const box = dialog(document.body, words, words.text('page.other_event'), h('ul.events', {}, ...events.map((e) => h('li', {}, link(e)))),
    h('a.more', { href: addressOf({ venue: shown.venue_id }) }, words.text('venue.all')));
  box.querySelector('[aria-current]').scrollIntoView({ block: 'nearest' });
}

/**
 * Opens a dialog with the buyer's tickets. <usher-tickets> gets the buyer's token from the page's other elements.
 *
 * @param {Words} words
 * @param {EventInfo} event
 */
function showTickets(words, event) {
  const isListed = ({ booking }) => current.mine?.bookings.some((b) => b.booking_id === booking.booking_id);
  const others = copies.list((copy) => covers(copy, event.event_id) && !isListed(copy));
  dialog(document.body, words, words.text('page.tickets'), others.length > 0 && savedLink('more', words), h('usher-tickets', { server, event: event.event_id }));
}

/** @param {string} kind  a class @param {Words} words */
function savedLink(kind, words) {
  return h(`a.${kind}`, { href: '#saved', 'data-key': 'saved' }, words.text('saved.show'));
}

/** Keeps a mailed link for all the nights that it opens, until it ends. @param {import('./elements/visit.js').Visit} visit */
async function keepOffer(visit) {
  if (!(await visit.whenOpen) || !visit.guest) return;
  const { event, guest, signal } = visit;
  if (guest.offerEnded) session.removeItem(offerKey(event.event_id));
  visit.on('sign-out', () => [event.event_id, ...guest.nights].forEach((id) => session.removeItem(offerKey(id))), signal);
  guest.nights.forEach((id) => session.setItem(offerKey(id), guest.offer));
}

/** Keeps copies of a guest's tickets. Those of a shop's buyer are never stored. @param {import('./elements/visit.js').Visit} visit */
async function saveTickets(visit) {
  if (!(await visit.whenOpen) || !visit.guest || isStandalone(visit.event) || !(await visit.openMine())) return;
  const { event, mine, signal } = visit;
  const wallet = walletOf(visit);
  let signedOut = false;
  visit.on('tickets', () => {
    if (signedOut) return;
    // A reload works offline only at an address with a query: see page/offline.js.
    if (wallet.cards.length > 0 && !location.search) history.replaceState(null, '', addressOf({ event: event.event_id }));
    if (mine.known && !visit.guest.renewal) copies.removeMissing(wallet); // a renewal's link sees no other bookings
    copies.save(wallet);
  }, signal);
  visit.on('sign-out', () => {
    signedOut = true;
    copies.remove((copy) => copy.event.venue_id === event.venue_id);
  }, signal);
}

/** Reports whether a request succeeds soon. @param {Promise<unknown>} request */
function succeeds(request) {
  return Promise.race([request.then(() => true, () => false), new Promise((resolve) => setTimeout(resolve, navigator.onLine ? SAVED_AFTER_MS : SAVED_AFTER_MS / 10, false))]);
}

/**
 * Returns the first events once the sale can be loaded, and shows the saved tickets meanwhile if that is slow or fails. After an error
 * that no retry helps, as for an unpublished event, the tickets stay and it never resolves.
 *
 * @param {string} eventId @param {() => Promise<OrderPage>} showSaved @returns {Promise<EventInfo[]>}
 */
async function eventsOrSaved(eventId, showSaved) {
  let page;
  for (;;) {
    const asked = Promise.all([someEvents(), eventId && usher.event(eventId)]);
    if (!(await succeeds(asked))) page ??= await showSaved();
    try {
      const [events] = await asked;
      page?.close();
      return events;
    } catch (error) {
      await new Promise((resolve) => error.retryable && setTimeout(resolve, pollDelay(POLL_INTERVAL_MS, error)));
    }
  }
}

/** Reads the fragment of the page's address. An order's link stays there, for a bookmark or a mail app's "Open in browser". */
function readFragment() {
  const given = new URLSearchParams(location.hash.slice(1));
  return { token: takeToken(session), offer: takeToken(session, 'offer', offerKey(parameters.get('event'))), link: given.get('order')?.trim(), wantsSaved: given.has('saved') };
}

async function start() {
  const fragment = readFragment();
  const { token, link, wantsSaved } = fragment;
  // A link to the page that is already open changes only the fragment.
  addEventListener('hashchange', () => JSON.stringify(readFragment()) !== JSON.stringify(fragment) && location.reload());

  const whenWorded = loadWords(parameters.get('lang') || chooseLanguage(navigator.languages)).then((words) => {
    Object.assign(document.documentElement, { lang: words.lang, dir: words.dir });
    return words;
  });
  const [eventId, venueId] = ['event', 'venue'].map((name) => parameters.get(name)?.trim() ?? '');
  const saved = token ? [] : copies.list((copy) => (eventId ? covers(copy, eventId) : !venueId || copy.event.venue_id === venueId));
  const showOrders = async () => new OrderPage({ usher, words: await whenWorded, copies, saved, eventId, link });
  if (link || wantsSaved) return showOrders();
  if (venueId && !eventId) return venuePage(usher, await whenWorded, venueId, saved.length > 0 && savedLink('quiet', await whenWorded));
  const first = saved.length > 0 ? eventsOrSaved(eventId, showOrders) : someEvents();
  const others = await waitForEvents(whenWorded, first);
  return showSale(await whenWorded, others, token);
}

/** @param {Words} words @param {EventInfo[]} others @param {string} token */
function showSale(words, others, token) {
  const listed = others.filter((e) => !isStandalone(e));
  const eventId = parameters.get('event') || (listed.find((e) => !isPast(e)) ?? others[0]).event_id;
  if (isStandalone(others.find((e) => e.event_id === eventId))) keepOnlyQueue(); // before the map begins to load

  const pageOf = (event, name) => addressOf({ event, ...(name && { package: name }) });
  let shown = pageOf(eventId, parameters.get('package'));
  document.addEventListener('usher-event', ({ detail: event }) => {
    if (isStandalone(event)) {
      keepOnlyQueue();
      showShop(current);
      return;
    }
    // The waiting room may admit the buyer to another event of the series, and a package is sold at its next night.
    const now = pageOf(event.event_id, current.o.package);
    if (now !== shown) history.replaceState(null, '', now);
    shown = now;
    showHead(words, event, listed);
  });
  /** @type {import('./elements/visit.js').OwnPage} */
  const ownPage = {
    offer: (id) => session.getItem(offerKey(id)) ?? '',
    dropOffer: (id) => session.removeItem(offerKey(id)),
    onVisit: (visit) => {
      current = visit;
      visit.on('seats', () => visit.openVenue(), visit.signal); // not before: the map must not wait for it
      visit.on('venue', () => {
        if (isStandalone(visit.event)) return showShop(visit);
        showVenue(usher, visit.venue);
        showTitle(titleOf(visit.event));
      }, visit.signal);
      keepOffer(visit);
      saveTickets(visit);
    },
  };
  const queue = document.querySelector('usher-queue');
  if (parameters.get('return_url')) queue.setAttribute('return-url', parameters.get('return_url'));
  for (const element of document.querySelectorAll('usher-seat-map, usher-queue, usher-checkout')) {
    Object.assign(element, { server, token, options: { reads: usher.reads || undefined, ownPage }, event: eventId, package: parameters.get('package') });
  }
}

start();
