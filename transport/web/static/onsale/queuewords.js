import { missWords } from '../queue/turn.js';

/**
 * Chooses the waiting room's texts by the state of a place. Nothing here changes the page.
 *
 * @typedef {import('../texts/words.js').Words} Words
 * @typedef {import('../client/queue.js').Queue} Queue
 */

/** @param {Words} words @param {string} milestone @returns {string} '' if there is none */
export function milestoneWords(words, milestone) {
  const key = `queue.milestone.${milestone}`;
  return words.has(key) ? words.text(key) : '';
}

/** Returns the wait in a queue as a sentence: in whole minutes, from two hours on in hours. @param {Words} words @param {{low: number, high: number}|undefined} eta  seconds @returns {string} '' if it is not known */
export function waitWords(words, eta) {
  if (!eta) return '';
  if (eta.high <= 60) return words.text('queue.wait.short');
  const [unit, about, between] = eta.low >= 7200 ? [3600, 'queue.wait.hours', 'queue.wait.hours_between'] : [60, 'queue.wait.minutes', 'queue.wait.minutes_between'];
  const least = Math.max(1, Math.floor(eta.low / unit));
  const count = Math.max(least, Math.ceil(eta.high / unit));
  return words.text(least === count ? about : between, { least, count });
}

/** Like waitWords, but says so if a line that moves has no estimate. @param {Words} words @param {import('../client/queue.js').Place} place */
export function outlookWords(words, { eta_seconds, paused, nothing_left }) {
  return eta_seconds || paused || nothing_left ? waitWords(words, eta_seconds) : words.text('queue.wait.unknown');
}

/** Returns the reason why a place is over, as a sentence. @param {Words} words @param {import('../client/queue.js').Place} place */
export function endWords(words, place) {
  const key = `queue.end.${place.reason}`;
  return words.text(words.has(key) ? key : 'queue.gone');
}

/** The headings of places that have ended, by reason, where that of their state would mislead. */
const END_TITLES = { booked: 'queue.title.booked', not_eligible: 'queue.title.left' };

/** @param {Words} words @param {Queue} queue @returns {string} a heading */
export function titleWords(words, { state, place, deferred }) {
  if (state === 'lobby') return words.text(place.phase === 'drawing' ? 'queue.title.drawing' : 'queue.title.lobby');
  if (state === 'waiting' && place.sale_over) return words.text('sale.title.over');
  if (deferred) return words.text('queue.title.deferred');
  if (state === 'waiting') return words.text(place.paused ? 'queue.title.paused' : 'queue.title.waiting');
  if (state === 'admitted') return words.text('queue.title.admitted');
  if (state === 'expired') return words.text(END_TITLES[place.reason] ?? 'queue.title.expired');
  if (state === 'left') return words.text(END_TITLES[place.reason] ?? 'queue.title.left');
  return words.text('queue.title.none');
}

/** Returns the queue's current state for screen readers. @param {Words} words @param {Queue} queue */
export function spoken(words, queue) {
  const { state, place } = queue;
  const title = titleWords(words, queue);
  if (state === 'waiting' && place.sale_over) return words.sentences(title, words.text('queue.sale_over'));
  if (queue.deferred) return words.sentences(title, words.text('queue.deferred'));
  if (state === 'waiting') {
    const outlook = place.paused ? [title, place.paused_reason] : [waitWords(words, place.eta_seconds)];
    return words.sentences(milestoneWords(words, place.milestone), words.text('queue.position_spoken', { position: place.position }), ...outlook);
  }
  if (state === 'admitted') return place.hold_id ? words.sentences(title, words.text('request.ready')) : words.sentences(words.text('queue.admitted'), missWords(words, place));
  return words.sentences(title, (state === 'expired' || (state === 'left' && place.reason !== 'left')) && endWords(words, place));
}

/** Returns what the tab's title says about a place; '' without one. @param {Words} words @param {Queue} queue @param {{time: string, status: string}|null} countdown  of the lobby or the turn */
export function statusWords(words, queue, countdown) {
  const { state, place } = queue;
  if (state === 'admitted') return words.facts([titleWords(words, queue), countdown?.time]);
  if (state === 'waiting' && place.position && !place.sale_over) return words.text('queue.tab', { position: place.position });
  if (state === 'lobby' && countdown) return countdown.status;
  return state === 'none' || state === 'left' ? '' : titleWords(words, queue);
}
