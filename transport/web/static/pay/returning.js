import { browserStorage } from '../client/kept.js';
import { dialog } from '../elements/controls.js';
import { h } from '../elements/dom.js';

/** Names the event in a return URL. Without it, Stripe's parameters belong to a payment of the shop's own. */
const MARK = 'usher_return';
const FROM_STRIPE = ['payment_intent', 'payment_intent_client_secret', 'redirect_status', 'source_type', 'source_redirect_slug'];
/** The key under which a tab stores that it has sent its buyer to a bank. */
const LEFT = 'usher.redirected';

/** Returns from the bank by event, until the buyer has read the explanation. It outlasts a visit. @type {Map<string, {failed: boolean, expected: boolean, offerEnded?: boolean}>} */
const unexplained = new Map();

/**
 * Returns the URL to which the bank sends the buyer back, and notes that this tab expects them. Stripe and Usher's log store the
 * URL, so it has neither the page's fragment nor unknown parameters, which may be tokens.
 *
 * @param {string} eventId @param {string} given  the shop's own choice, or ''
 */
export function expectReturn(eventId, given) {
  const here = new URL(location.href);
  const url = new URL(given || here.origin + here.pathname, here);
  if (!given) {
    url.searchParams.set('event', here.searchParams.get('event') || eventId);
    for (const name of ['package', 'lang']) if (here.searchParams.has(name)) url.searchParams.set(name, here.searchParams.get(name));
  }
  url.searchParams.set(MARK, eventId);
  try {
    browserStorage('sessionStorage').setItem(LEFT, eventId);
  } catch {
    // Storage is full: the buyer may get an explanation that they do not need.
  }
  return url.href;
}

/** Removes the bank's parameters, which include the payment's secret, from the page's URL. @param {string} eventId */
function takeReturn(eventId) {
  const url = new URL(location.href);
  if (url.searchParams.get(MARK) !== eventId) return;
  unexplained.set(eventId, { failed: url.searchParams.get('redirect_status') === 'failed', expected: browserStorage('sessionStorage').getItem(LEFT) === eventId });
  for (const name of [MARK, ...FROM_STRIPE]) url.searchParams.delete(name);
  history.replaceState(history.state, '', url);
}

/** Reports whether the event's buyers get their tickets by mail from Usher. @param {import('../elements/visit.js').Visit} visit */
async function mailsTickets({ usher, event }) {
  if (event.mail_to === 'nobody' || !(event.guest_checkout || event.mail_to === 'everyone')) return false;
  return usher.mailStatus({ attempts: 1 }).then(({ enabled }) => enabled, () => false);
}

/**
 * Tells a buyer what happens next if their bank has opened another browser, or their offer's link has ended meanwhile. The page then
 * cannot read the hold, and anybody can write the URL, so the text never confirms a payment.
 * It is a dialog, because a waiting room or a sign-in may hide the basket.
 *
 * @param {HTMLElement} frame @param {import('../elements/visit.js').Visit} visit @param {AbortSignal} signal
 * @param {(open: boolean) => void} onToggle
 */
export async function explainReturn(frame, visit, signal, onToggle) {
  const { eventId } = visit.o;
  takeReturn(eventId);
  const back = unexplained.get(eventId);
  if (!back || !(await visit.whenOpen)) return;
  back.offerEnded ||= visit.guest?.offerEnded;
  if (back.expected && !back.offerEnded) return;
  const [failed, paid] = back.offerEnded ? ['payment.back.offer_failed', 'payment.back.offer'] : ['payment.back.failed', 'payment.back.paid'];
  const keys = back.failed ? [failed] : [paid, await mailsTickets(visit) && 'payment.back.mail', 'payment.back.refund'];
  const showsPurchase = () => visit.checkout && visit.checkout.phase !== 'choosing'; // it is only another tab
  if (signal.aborted) return;
  onToggle(true);
  const box = dialog(frame, visit.words, visit.words.text('payment.back.title'), ...keys.filter(Boolean).map((key) => h('p', { 'data-text': key }, visit.words.text(key))));
  box.addEventListener('close', () => {
    unexplained.delete(eventId);
    onToggle(false);
  }, { signal });
  if (showsPurchase()) box.close();
  visit.on('change', () => showsPurchase() && box.close(), signal);
}
