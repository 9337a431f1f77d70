import { displacedNotice, waitsForTurn } from '../checkout/precedence.js';
import { focusAgain } from '../elements/dom.js';
import { isOver } from '../event/sale.js';
import { channelNotice } from './channelview.js';
import { hasTicketInAddress } from './handover.js';
import { watchCrowd } from './opening.js';
import { QueueJoin } from './queuejoin.js';
import { QueueView } from './queueview.js';
import { RequestView } from './requestview.js';
import { StockView } from './stockview.js';

/** @typedef {import('../elements/visit.js').Visit} Visit */

/** The elements that ensureQueue() has added. @type {WeakMap<Visit, HTMLElement>} */
const added = new WeakMap();

/**
 * Shows a visit's waiting room in <usher-queue>. The main bundle passes its classes, which must not be copied: see onsale.js.
 *
 * @param {Visit} visit
 * @param {object} o
 * @param {HTMLElement} o.element
 * @param {HTMLElement} o.frame
 * @param {HTMLElement} o.box
 * @param {AbortSignal} o.signal
 * @param {typeof import('../sheet/sheet.js').Sheet} o.Sheet
 * @param {typeof import('../checkout/finder.js').Finder} o.Finder
 * @param {typeof import('../guests/signout.js').signOut} o.signOut
 */
export function showQueue(visit, { element, frame, box, signal, Sheet, Finder, signOut }) {
  const { room, event, words, clock } = visit;
  if (added.get(visit) !== element) added.get(visit)?.remove();
  // A page with a checkout of its own would not know of the hold, so it has to opt in.
  const requests = () => !room.returnUrl && !room.standalone && !visit.season && (element.getAttribute('requests')?.trim().toLowerCase() ?? (visit.has('checkout') && 'on')) === 'on';
  const stock = new StockView(visit);
  const show = (key) => {
    render();
    sheet.open();
    box.querySelector('.details').scrollTop = 0;
    focusAgain(box, key);
  };
  const view = new QueueView(box, {
    words, clock, signal, room, stock, announce: visit.announce, open: () => sheet.open(), presale: () => !room.isOpen() && channelNotice(visit),
    request: new RequestView(visit, { stock, show, enabled: requests, newFinder: () => new Finder(visit.checkout, () => {}) }),
    // The button that leads to the checkout's tickets is needed only while the queue is a bottom sheet. Otherwise they are in view.
    hasTickets: () => sheet.docked && visit.has('checkout') && visit.checkout?.tickets.length > 0, showTickets: () => sheet.open(false).then(() => visit.tell('to-tickets')),
    isDocked: () => sheet.docked,
    saleEnd: () => saleEnd(visit), notice: () => displacedNotice(visit), onJoin: () => displacedNotice(visit) && (visit.checkout.notice = null),
    hasHold: () => Boolean(visit.checkout?.held.hold),
    confirming: visit.confirming, readEvent: () => visit.settings?.ask(), account: visit.guest?.email && !room.standalone ? signOut(visit) : undefined,
    wish: new QueueJoin(visit),
    entrantsUrl: `${visit.usher.base}/v1/events/${encodeURIComponent(event.event_id)}/room/entrants`,
  });
  const sheet = new Sheet(element, frame, visit, { rank: () => 1, status: () => view.status(), yields: true, onDock: () => signal.aborted || render() }, signal);
  const render = () => {
    if (element.dataset.queue !== room.queue.state && !view.request.form) sheet.open(false);
    element.dataset.queue = room.queue.state;
    // A hold, a booking and the waiting list need no turn, so an invitation to join must not stand above them.
    const checkoutLeads = visit.has('checkout') && visit.checkout ? !waitsForTurn(visit) : room.queue.state === 'none' && view.hasHold();
    element.toggleAttribute('data-aside', checkoutLeads && !room.queue.waits && room.queue.state !== 'admitted');
    if (room.queue.place && !visit.checkout && requests()) visit.openSale();
    view.render();
    sheet.update();
  };
  for (const topic of ['change', 'event']) visit.on(topic, render, signal);
  visit.on('waiting', () => view.highlight(), signal);
  addEventListener('hashchange', () => room.handover && hasTicketInAddress() && visit.o.renew(), { signal });
  signal.addEventListener('abort', () => element.removeAttribute('data-aside'));
  if (!room.standalone && !visit.has('map') && !visit.has('checkout')) watchCrowd(visit); // without seats, only the crowd's poll tells of a sell-out
  render();
}

/** Returns why the visit's event has nothing to buy; '' if it has, or may have. @param {Visit} visit @returns {"out"|"over"|"cancelled"|""} */
function saleEnd({ checkout, event, clock, crowd, room, channel }) {
  if (room.standalone) return '';
  if (checkout) return /** @type {const} */ (['out', 'over', 'cancelled']).find((state) => state === checkout.sale.state) ?? '';
  if (isOver(event, clock.now())) return event.status === 'cancelled' ? 'cancelled' : 'over';
  return crowd?.nothingLeft && !channel?.inLine ? 'out' : ''; // the crowd is that of the general line
}

/**
 * Puts a <usher-queue> before a checkout whose buyer needs a turn, if the page has none. A shop that did not expect a waiting room
 * could otherwise sell nothing once one is added.
 *
 * @param {Visit} visit @param {import('../elements.js').UsherCheckout} checkout @param {AbortSignal} signal  removes the element
 */
export function ensureQueue(visit, checkout, signal) {
  if (visit.has('queue') || visit.room.restoring || added.get(visit)?.isConnected) return;
  const queue = document.createElement('usher-queue');
  queue.setAttribute('server', checkout.server);
  queue.setAttribute('event', checkout.event);
  added.set(visit, queue);
  checkout.before(queue);
  signal.addEventListener('abort', () => queue.remove());
}
