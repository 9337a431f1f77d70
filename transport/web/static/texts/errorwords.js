/**
 * Chooses the text that buyers read when something fails. The API's own messages are for developers and go to the console.
 *
 * @typedef {import('../client/errors.js').UsherError} UsherError
 * @typedef {import('./words.js').Words} Words
 */

/** Errors in the page, or in the link that led to it. The buyer cannot correct them. Those of an operator's calls need no text. */
const PAGE_FAULTS = new Set([
  'bad_request', 'booking_exhausted', 'chart_replaced', 'event_deleted', 'hold_not_accepted', 'http_only', 'method_not_allowed', 'not_acceptable',
  'not_current_night', 'not_found', 'origin_not_allowed', 'own_listing', 'precondition_failed', 'quota_exceeded', 'too_few_units', 'too_large',
  'too_many_changes', 'too_many_subscriptions', 'unit_unavailable', 'unknown_chart', 'unknown_invitation', 'unsupported_media_type', 'upgrade_required',
]);

/** Errors that are a normal part of buying, and are not logged. */
const ORDINARY = new Set(['seats_unavailable', 'out_of_stock', 'limit_exceeded', 'places_promised', 'not_extendable', 'prices_changed', 'tickets_missing', 'ticket_type_sold_out', 'ticket_type_not_on_sale', 'unknown_voucher', 'voucher_used_up', 'voucher_expired', 'voucher_too_small', 'claim_size', 'sold_whole', 'companion_needs_accessible', 'not_waiting', 'event_cancelled', 'orphan_seats', 'not_on_sale', 'hold_expired', 'payment_declined', 'payment_failed', 'amount_mismatch', 'payment_in_progress', 'network', 'timeout', 'room_full', 'room_closed', 'network_limit', 'invitation_required', 'invitation_invalid', 'invitation_used', 'code_invalid']);

/** @type {WeakSet<UsherError>} */
const logged = new WeakSet();

/**
 * Returns the text for an error's code, as exact as the error's fields allow; null for a code that this page does not know.
 *
 * @param {Words} words
 * @param {Partial<UsherError> & {limit?: number, has?: number, all_nights?: boolean, available?: number, field?: string, sale_over?: boolean, still_held?: boolean}} error
 * @returns {string|null}
 */
function textOfCode(words, error) {
  const { code, limit, has, quantity = 0, min_per_claim: least = 0, max_per_claim: most } = error;
  if (code === 'limit_exceeded' && error.all_nights) return words.text(has ? 'error.limit_exceeded.tour_has' : 'error.limit_exceeded.tour', { count: limit, has });
  if (code === 'places_promised' && error.available) return words.sentences(words.text('error.places_promised'), words.text('choice.most', { count: error.available }));
  if (code === 'limit_exceeded' && limit) return words.text(has ? 'error.limit_exceeded.has' : 'error.limit_exceeded.limit', { count: limit, has });
  if (code === 'claim_size' && quantity < least) return words.text('error.claim_size.least', { count: least });
  if (code === 'claim_size' && most) return words.text('error.claim_size.most', { count: most });
  if (code === 'voucher_too_small') return limit ? words.text('error.voucher_too_small', { count: limit }) : words.text('error.voucher_used_up');
  if (code === 'tickets_missing' && error.ticket_type) return ruleText(words, error);
  if (code.startsWith('ticket_type_') && error.ticket_type) return typeText(words, error.ticket_type, error.left);
  if (code === 'prices_changed') return words.sentences(words.text('error.prices_changed'), error.amount && words.text('change.would_cost', { amount: words.money(error.amount) }));
  if (code === 'not_on_sale' && error.sale_over) return words.text('error.not_on_sale.over');
  if (code === 'payment_declined') return declineText(words, error);
  if (code === 'bad_request' && error.field === 'return_url') return words.text('error.bad_request.return_url');
  if (code === 'bad_request' && error.field === 'quantity') return words.text('error.bad_request.quantity'); // a party that no row could seat
  if (code === 'bad_answer' && error.outcome === 'applied') return words.text('error.bad_answer.applied');
  if (code === 'idempotency_full') return words.text('error.overloaded');
  if (code === 'halted' || code === 'wrong_cluster') return words.text('error.internal');
  if (PAGE_FAULTS.has(code)) return words.text('failure.page');
  return words.has(`error.${code}`) ? words.text(`error.${code}`) : null;
}

/** Says why a buyer cannot have tickets of a type. @param {Words} words @param {string} type @param {number} [left]  absent if the type is not on sale */
export function typeText(words, type, left) {
  return words.text(left ? 'choice.type_left' : left === 0 ? 'choice.type_sold_out' : 'choice.type_not_on_sale', { type: words.name('type', type), count: left });
}

/** Names the ticket type that cannot be bought alone, and what it needs. @param {Words} words @param {Partial<UsherError>} error */
function ruleText(words, { ticket_type, needs = [], per_needed }) {
  const names = needs.length > 0 ? needs.map((type) => words.name('type', type)) : [words.name('type') || words.text('basket.no_type')];
  const rule = words.text('error.tickets_missing.needs', { type: words.name('type', ticket_type), needs: names.join(' / ') });
  return words.sentences(rule, per_needed && words.text('error.tickets_missing.each', { most: per_needed }));
}

/** Returns why a card was declined, if the buyer can act on that, and what has become of the seats. @param {Words} words @param {Partial<UsherError>} error */
function declineText(words, { decline_code, still_held }) {
  const why = `decline.${decline_code}`;
  return words.sentences(words.has(why) && words.text(why), words.text(still_held ? 'error.payment_declined.still_held' : 'error.payment_declined'));
}

/**
 * Returns an error in plain words, and logs it for developers. An unknown outcome is reported as unknown, because "nothing has changed"
 * could be false.
 *
 * @param {Words} words
 * @param {UsherError} error
 * @param {boolean} paying
 * @returns {string}
 */
export function explain(words, error, paying) {
  if (!ORDINARY.has(error.code) && !error.code.startsWith('admission_') && !logged.has(error)) {
    logged.add(error);
    console.warn(`usher: ${error.code}: ${error.detail || error.title || `status ${error.status}`}`);
  }
  if (error.outcome === 'unknown') return words.text(paying ? 'failure.unknown_payment' : 'failure.unknown_outcome');
  const known = textOfCode(words, error);
  if (known !== null) return known;
  if (error.status === 429) return words.text('error.rate_limited');
  const [what, advice] = error.status >= 500 ? ['failure.server', 'failure.try_again'] : ['failure.other', 'failure.reload'];
  const unchanged = error.outcome !== 'applied';
  return words.sentences(words.text(what), unchanged && words.text('failure.unchanged'), unchanged && paying && words.text('failure.not_charged'), words.text(advice));
}
