import { Finder } from '../checkout/finder.js';
import { h } from '../elements/dom.js';
import { addStyle } from '../elements/looks.js';
import { signOut } from '../guests/signout.js';
import { Sheet } from '../sheet/sheet.js';

/**
 * Builds the inside of <usher-queue>. It stays empty while the event has no waiting room. Why a visitor cannot join is said here only if no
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
  if (!(await visit.whenOpen) || signal.aborted) return;
  if (!visit.knowsRoom) {
    visit.followSettings();
    await new Promise((resolve) => visit.on('room', resolve, signal));
  }

  const { room, visitor, onsale } = visit;
  if (!room) return say(!visit.has('checkout') && { title: words.text(`sale.title.${visitor.state}`), text: visitor.refusal || words.text('queue.sign_in') });
  addStyle(element, onsale.viewStyle);
  onsale.showQueue(visit, { element, frame, box, signal, Sheet, Finder, signOut });
}
