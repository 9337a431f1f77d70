import { Finder } from '../checkout/finder.js';
import { focusAgain, h } from '../elements/dom.js';
import { addStyle } from '../elements/looks.js';
import { signOut } from '../guests/signout.js';
import { Sheet } from '../sheet/sheet.js';

/**
 * Builds the inside of <usher-queue>. It stays empty if the event has no waiting room. Why a visitor cannot join is said here only if no
 * other element says it.
 *
 * @param {HTMLElement} element @param {HTMLElement} frame @param {import('../elements/visit.js').Visit} visit @param {AbortSignal} signal
 */
export async function queuePanel(element, frame, visit, signal) {
  const { words } = visit;
  const box = frame.appendChild(h('section.panel.queue', { 'aria-labelledby': 'queue-title', id: 'queue' }));
  const say = (message) => {
    box.replaceChildren(...(message ? [h('h2', { id: 'queue-title' }, message.title), h('p.hint', {}, message.text)] : []));
    if (message) element.dataset.queue = 'none';
    else delete element.dataset.queue;
  };
  const showTrouble = () => visit.room || say(!visit.has('map') && !visit.has('checkout') && visit.trouble);
  signal.addEventListener('abort', () => say(null));
  visit.on('link', showTrouble, signal);
  showTrouble();
  if (!(await visit.whenOpen) || signal.aborted || !visit.event.waiting_room) return;

  const { room, event, visitor, clock, onsale } = visit;
  if (!room) return say(!visit.has('checkout') && { title: words.text(`sale.title.${visitor.state}`), text: visitor.refusal || words.text('queue.sign_in') });
  addStyle(element, onsale.viewStyle);
  // A page with a checkout of its own would not know of the hold, so it has to opt in.
  const requests = () => !room.returnUrl && !visit.season && (element.getAttribute('requests')?.trim().toLowerCase() ?? (visit.has('checkout') && 'on')) === 'on';
  const stock = new onsale.StockView(visit);
  const show = (key) => {
    render();
    sheet.open();
    box.querySelector('.details').scrollTop = 0;
    focusAgain(box, key);
  };
  const view = new onsale.QueueView(box, {
    words, clock, signal, room, stock, announce: visit.announce, open: () => sheet.open(), presale: () => !room.isOpen() && onsale.channelNotice(visit),
    request: new onsale.RequestView(visit, { stock, show, enabled: requests, newFinder: () => new Finder(visit.checkout, () => {}) }),
    // The button that leads to the checkout's tickets is needed only while the queue is a bottom sheet. Otherwise they are in view.
    hasTickets: () => sheet.docked && visit.has('checkout') && visit.checkout?.tickets.length > 0, showTickets: () => sheet.open(false).then(() => visit.tell('to-tickets')),
    confirming: visit.confirming, readEvent: () => visit.settings?.ask(), account: visit.guest?.email ? signOut(visit) : undefined,
    wish: new onsale.QueueJoin(visit),
    entrantsUrl: `${visit.usher.base}/v1/events/${encodeURIComponent(event.event_id)}/room/entrants`,
  });
  const sheet = new Sheet(element, frame, visit, { rank: () => 1, status: () => view.status(), yields: true, onDock: () => signal.aborted || render() }, signal);
  const render = () => {
    if (element.dataset.queue !== room.queue.state && !view.request.form) sheet.open(false);
    element.dataset.queue = room.queue.state;
    if (room.queue.place && !visit.checkout && requests()) visit.openSale();
    view.render();
    sheet.update();
  };
  for (const topic of ['change', 'event']) visit.on(topic, render, signal);
  visit.on('waiting', () => view.highlight(), signal);
  render();
}
