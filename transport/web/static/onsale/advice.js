/** What a buyer must know so as not to miss their turn, and what the turn gives them. Nothing here changes the page. */

/** @typedef {import('../queue/waiting.js').WaitingRoom} WaitingRoom @typedef {import('../texts/words.js').Words} Words */

/** The server's default for `first_use_seconds`. */
const DEFAULT_TURN_SECONDS = 120;
/** A shorter turn can pass before its mail is read, or between two looks at the page. */
const LONG_TURN_SECONDS = 12 * 3600;
const UNIT_SECONDS = { day: 86_400, hour: 3600, minute: 60, second: 1 };

/** Returns when to be at the page, and how long a turn lasts. @param {WaitingRoom} room */
export function turnAdvice(room) {
  const { words, event, queue: { place, waits } } = room;
  const seconds = event.waiting_room.first_use_seconds ?? DEFAULT_TURN_SECONDS;
  const isMailed = waits && room.mails && Boolean(place.has_email);
  // Only a hold starts the session of other buyers, so they must also choose within that time.
  const beginsOnArrival = room.begins || room.returnUrl || room.standalone || place?.request;
  const length = words.text(beginsOnArrival ? 'queue.time_to_begin' : 'queue.time_to_hold', { time: duration(words, seconds) });
  return words.sentences(waits && whenToBeHere(room, seconds >= LONG_TURN_SECONDS, isMailed), length, isMailed && words.text('queue.email_kept'));
}

/** @param {WaitingRoom} room @param {boolean} isLong  whether the turn is @param {boolean} isMailed */
function whenToBeHere({ words, clock, queue, opensAt }, isLong, isMailed) {
  const opening = queue.place.opens_at ?? opensAt;
  if (opening && clock.left(opening) > 0) {
    return words.text(isLong ? 'queue.turns_from' : 'queue.be_here', { time: timeOfDay(words, opening, clock.now()) });
  }
  if (!isLong) return words.text('queue.stay_here');
  return !isMailed && words.text('queue.check_often');
}

/** Writes a time in the device's zone, with its day unless that is today. @param {Words} words @param {string} time @param {number} now */
function timeOfDay(words, time, now) {
  const date = new Date(time);
  const isToday = date.toDateString() === new Date(now).toDateString();
  return isToday ? date.toLocaleTimeString([words.lang, 'en'], { timeStyle: 'short' }) : words.moment(time);
}

/** Writes a duration in one unit. It rounds down, so that nobody counts on time that they lack. @param {Words} words @param {number} seconds */
function duration(words, seconds) {
  const [unit, size] = Object.entries(UNIT_SECONDS).find(([, each]) => seconds % each === 0 || seconds >= 3 * each);
  return Math.floor(seconds / size).toLocaleString([words.lang, 'en'], { style: 'unit', unit, unitDisplay: 'long' });
}

/** Returns what a room with a guarantee promises this buyer now; '' if nothing. @param {WaitingRoom} room */
export function guaranteeWords({ words, event, channel, queue: { state, place } }) {
  if (!event.waiting_room.guarantee || channel.inLine) return ''; // a channel's line promises nothing
  if (state !== 'admitted') return words.sentences(words.text('queue.guarantee'), words.text('queue.guarantee_terms'));
  if (!place.guaranteed) return '';
  return words.sentences(words.text('queue.guaranteed', { count: place.guaranteed }), words.text('queue.guarantee_terms'));
}

/** Returns the limit over all of the room's events; '' without one. @param {WaitingRoom} room */
export function limitWords({ words, event, nights }) {
  const count = event.waiting_room.per_holder;
  return count ? words.text(nights.length > 1 ? 'error.limit_exceeded.tour' : 'error.limit_exceeded.limit', { count }) : '';
}
