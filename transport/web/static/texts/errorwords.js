/**
 * The texts that buyers read when something fails. The API's own messages are for developers and go to the console.
 *
 * @typedef {import('../client/errors.js').UsherError} UsherError
 */

const SHORTLY = 'Please try again in a moment.';

/** For mistakes in this page, or in the link that led to it. The buyer cannot correct them. */
const FAULT = 'Something is wrong with this page, not with what you did. Please reload it. If that does not help, tell the box office.';

/** Added wherever it is true: after an error with a payment, people want to know this first. */
const NOT_CHARGED = 'You have not been charged.';

/**
 * A sentence for every error code of the API, and for those of the client itself.
 *
 * @type {Record<string, string|((error: UsherError & {limit?: number, has?: number, field?: string, sale_over?: boolean, still_held?: boolean}) => string)>}
 */
export const SENTENCES = {
  // seats and places
  seats_unavailable: 'Someone else was faster.',
  limit_exceeded: ({ limit, has }) => (limit ? `One person may have ${limit} at this event${has ? `, and you have ${has} already` : ''}.` : 'That is more than one person may have at this event.'),
  orphan_seats: 'That would leave a single free seat, which hardly anyone could use. Please choose seats next to each other or to the aisle.',
  claim_size: ({ quantity = 0, min_per_claim: least = 0, max_per_claim: most }) => (quantity < least ? `Please choose at least ${least}: this event is not sold in smaller numbers.` : `Please choose ${most ? `at most ${most}` : 'fewer'} at a time.`),
  sold_whole: 'This table or box is sold only whole. Please choose all its seats, or others.',
  event_cancelled: 'This event is cancelled.',
  unknown_voucher: 'This voucher is not known here. Please check how it is written.',
  voucher_used_up: 'This voucher has been used up.',
  tickets_missing: 'Some of these tickets are only sold together with others.',
  no_seating_plan: 'The best seats cannot be found at this event. Please choose on the map.',
  not_on_sale: ({ sale_over }) => (sale_over ? 'Sales for this event have ended.' : 'This event is not on sale yet.'),
  holds_exhausted: `Too many seats are being held just now. ${SHORTLY}`,
  version_conflict: 'These seats have changed while you chose. Please look at the map again.',
  channel_key_refused: 'These seats are kept for others, and your code does not open them.',
  unknown_event: 'There is no such event here. Perhaps the link is old.',
  unknown_seat: 'One of these seats does not exist at this event.',
  unknown_area: 'One of these areas does not exist at this event.',
  unknown_section: 'This section does not exist at this event.',
  unknown_chart: FAULT,

  // holds
  hold_expired: `The time for these seats has run out, so they are on sale again. ${NOT_CHARGED}`,
  unknown_hold: 'These seats are not held for you any more. Please choose again.',
  stale_fencing_token: `These seats have gone to someone else since you held them. ${NOT_CHARGED}`,
  already_booked: 'These seats are booked already.',

  // money and bookings
  payment_declined: ({ still_held }) => `The payment was declined, ${still_held ? 'but your seats are still held for you: please pay in another way' : 'and your seats have gone back on sale'}. ${NOT_CHARGED}`,
  payment_failed: 'The payment could not be made. Nothing was taken, and your seats are still held for you: please pay in another way.',
  amount_mismatch: 'The payment does not match the price of your seats, so it does not count. Your seats are still held for you: please pay again.',
  payment_in_progress: 'A payment for these seats is under way already.',
  refund_too_high: 'The refund would be more than is left of your payment.',
  money_wanted: 'This payment may still pay for seats, so it cannot be refunded now.',
  unknown_booking: 'This booking is not known here, or is not yours.',
  payment_required: 'The new seats cost more. Please pay the difference.',
  booking_changed: 'This booking has changed meanwhile. Please look at it again.',

  // the waiting list, resale and the door
  seats_left: 'There are seats for you: please choose them.',
  already_waiting: 'You are on the waiting list already.',
  waitlist_full: 'The waiting list is full.',
  unknown_entry: 'You are not on the waiting list any more.',
  not_for_resale: 'These tickets cannot be given back, or taken back, any more.',
  ticket_invalid: 'This is not a ticket.',
  ticket_ended: 'This ticket is no longer valid.',
  ticket_foreign: 'This ticket is for another event.',
  already_checked_in: 'Somebody has come in with this ticket already.',
  unknown_checkin: FAULT,

  // the waiting room
  admission_required: 'This event has a waiting room: seats can be held once it is your turn.',
  admission_invalid: 'Your turn in the waiting room could not be confirmed. Please join it again.',
  admission_foreign: 'Your turn in the waiting room is for another event.',
  admission_expired: 'You did not use your turn in time, so it went to the next person. Please join the queue again.',
  admission_replayed: 'Your time in the shop is over. Please join the queue again.',
  invitation_required: 'This queue is for invited people only. Please use the link or the code of your invitation.',
  invitation_invalid: 'This code is not on the list of invitations. Please check how it is written.',
  invitation_used: 'Somebody else has used this invitation already.',
  unknown_invitation: FAULT,
  too_many_invitations: FAULT,
  no_waiting_room: 'This event has no queue: you can choose seats at once. Please reload the page.',
  unknown_ticket: 'Your place in the queue is no longer there. Please join again.',
  room_closed: 'The queue is closed.',
  room_full: 'The queue is full. Please try again later.',
  draw_not_done: `The order of the queue has not been drawn yet. ${SHORTLY}`,

  // the servers
  starting: `The box office is just opening. ${SHORTLY}`,
  closing: `The box office is just restarting. ${SHORTLY}`,
  no_quorum: `The box office cannot confirm sales right now. Nothing has changed. ${SHORTLY}`,
  overloaded: `Very many people are here at the moment. ${SHORTLY}`,
  idempotency_full: `Very many people are here at the moment. ${SHORTLY}`,
  version_not_reached: `The seat map is a little behind. ${SHORTLY}`,
  halted: `The box office has a problem. ${SHORTLY}`,
  damaged: 'The box office has a problem. Please try again later.',
  internal: `The box office has a problem. ${SHORTLY}`,
  body_timeout: 'Your connection is very slow, and the request did not arrive. Please try again.',
  idempotency_mismatch: 'This order changed while it was being sent. Please try again.',

  // requests that this page never sends, or sends wrongly
  http_only: FAULT,
  bad_request: ({ field }) => (field === 'return_url' ? 'The link that brought you here is not right, so we could not send you back to the shop. Please return there and use its link again.' : FAULT),
  origin_not_allowed: FAULT,
  not_found: FAULT,
  method_not_allowed: FAULT,
  not_acceptable: FAULT,
  too_large: FAULT,
  unsupported_media_type: FAULT,
  upgrade_required: FAULT,
  too_many_subscriptions: FAULT,
  forbidden: 'This is for the box office only.',
  rate_limited: 'That was a lot of requests. Please wait a moment.',
  check_required: 'This browser could not prove that a person uses it. Please open the page with https, in a current browser.',
  unknown_key: FAULT,
  too_many_keys: FAULT,
  unauthenticated: 'This page may not do that for you. Please open it from the shop again. Seats that you hold stay yours until their time is up.',
  event_exists: FAULT,
  settings_changed: `The event has just changed. ${SHORTLY}`,
  too_many_changes: FAULT,
  bad_chart: FAULT,
  bad_notice: FAULT,
  cluster_refused: FAULT,
  unknown_node: FAULT,
  node_removed: FAULT,
  feed_reset: FAULT,

  // the client's own codes
  network: 'The box office cannot be reached. Check your connection and try again.',
  timeout: 'The box office does not answer. Check your connection and try again.',
  bad_answer: ({ outcome }) => (outcome === 'applied' ? 'It went through, but the answer was lost on its way. Please reload the page to see it.' : `The answer was lost on its way. ${SHORTLY}`),
};

/** Errors that are a normal part of buying, and are not logged. */
const ORDINARY = new Set(['seats_unavailable', 'limit_exceeded', 'claim_size', 'sold_whole', 'event_cancelled', 'orphan_seats', 'not_on_sale', 'hold_expired', 'payment_declined', 'payment_failed', 'amount_mismatch', 'payment_in_progress', 'network', 'timeout', 'room_full', 'room_closed', 'invitation_required', 'invitation_invalid', 'invitation_used']);

/** @type {WeakSet<UsherError>} */
const logged = new WeakSet();

/**
 * Returns an error in plain words, and logs it for developers. An unknown outcome is called unknown: "nothing has changed" could be
 * false.
 *
 * @param {UsherError} error
 * @param {boolean} paying
 * @returns {string}
 */
export function explain(error, paying) {
  if (!ORDINARY.has(error.code) && !error.code.startsWith('admission_') && !logged.has(error)) {
    logged.add(error);
    console.warn(`usher: ${error.code}: ${error.detail || error.title || `status ${error.status}`}`);
  }
  if (error.outcome === 'unknown') {
    return paying
      ? 'We do not know yet whether the payment went through. Press Book again: it is the same order, and you pay at most once.'
      : 'We do not know yet whether this went through. Press the button again: it is the same request and never counts twice.';
  }
  const known = SENTENCES[error.code];
  if (known) return typeof known === 'string' ? known : known(error);
  if (error.status === 429) return 'That was a lot of requests. Please wait a moment.';
  const unchanged = error.outcome === 'applied' ? '' : paying ? ` Nothing has changed. ${NOT_CHARGED}` : ' Nothing has changed.';
  if (error.status >= 500) return `The box office has a problem.${unchanged} ${SHORTLY}`;
  return `That did not work.${unchanged} Please reload the page and try again.`;
}
