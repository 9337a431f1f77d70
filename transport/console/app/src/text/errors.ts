// What staff read of an error. The server's own text, with its ids and field names, is for the details.
import { serverText, UsherError } from '../api/connect';
import type { Api } from '../api/types';
import { formatMoney } from './format';
import { asSentence, fieldName, inStaffWords } from './server';
import { plural, t } from './t';

const money = (amount?: Api['Money']) => (amount ? formatMoney(amount) : '');

function sentenceForSubcode({ subcode }: UsherError): string | undefined {
  switch (subcode) {
    case 'old_nodes': return t('This has to wait until all nodes are upgraded.');
    case 'nothing_changes': return t('The order already has these dates and places.');
    case 'seat_twice': return t('Two tickets would have the same seat. Choose another for one of them.');
    case 'splits_table': return t('This would split a table or box that is only sold as a whole.');
    case 'night_over': return t('This date is over, so its tickets admit nobody. Check that it is the right one.');
    case 'not_of_booking': return t('The order no longer has some of these tickets. Close this dialog to see it as it is now.');
    case 'listed_for_resale': return t('A date that this would change has tickets for resale. Withdraw them first.');
    case 'type_not_offered': return t('A new date does not offer this ticket type. Choose another type.');
    case 'other_currency': return t('The new tickets are priced in another currency. Refund the order, and sell them separately.');
    case 'not_a_stay': return t('The dates of this order can only be exchanged or refunded one by one.');
    case 'not_a_span': return t('Some of these dates take place at the same time, or out of order, so one order cannot have them all.');
    case 'missing_night': return t('The series has no event on one of these dates. Add that date first.');
    case 'too_many_nights': return t('This order would have had too many different dates. Sell the others in a new order.');
    case 'too_many_tickets': return t('This order would have too many tickets. Sell the others in a new order.');
    case 'settings_too_long': return t('The event’s settings would be too large. Remove ticket types, fees or prices that you do not need.');
    case 'ends_too_early': return t('This would end before it begins. Check both times.');
    case 'in_the_past': return t('This time has passed. Choose a later one.');
    case 'key_in_use': return t('Another channel of the event has this key. Choose another.');
    case 'guessable': return t('This is easy to guess. Use a random code or key of at least 8 characters.');
    case 'drops_settings': return t('Blocks, channels, prices or limits would be lost with this chart. Say which places only have new names, or accept the loss.');
    case 'releases_early': return t('Some blocks would end long before the new date. Give them a later end first.');
    case 'not_an_email': return t('Enter one e-mail address, such as ann@example.org.');
    case 'not_a_url': return t('Enter a whole web address that begins with https://, such as https://example.com/page.');
    default: return undefined;
  }
}

/** Returns the sentence for an error's code. Codes with many causes, such as `bad_request`, have none. */
function sentenceFor(error: UsherError): string | undefined {
  const { limit = 0, quantity = 0, min_per_claim: fewest = 0, max_per_claim: most = 0, ticket_type: type = '', needs, per_needed } = error;
  switch (error.code) {
    case 'unauthenticated': return t('You are no longer signed in. Sign in again.');
    case 'forbidden': return t('You do not have permission for this. Ask an admin.');
    case 'origin_not_allowed': return t('The server does not accept requests from this address. Ask an admin.');
    case 'rate_limited': case 'overloaded': case 'idempotency_full': case 'idempotency_share_used': case 'too_many_subscriptions': return t('The server is busy. Wait a moment, and try again.');
    case 'starting': return t('The server is starting. Wait a moment, and try again.');
    case 'no_quorum': case 'closing': case 'wrong_cluster': case 'version_not_reached': return t('The server is not available at the moment. Try again shortly.');
    case 'halted': case 'damaged': return t('A part of the server has stopped working. Tell an admin.');
    case 'internal': return t('The server has failed.');
    case 'not_found': case 'method_not_allowed': case 'not_acceptable': case 'http_only': case 'upgrade_required': return t('This server does not offer that. Reload the page, or ask an admin.');
    case 'too_large': return t('This is too large for the server. Split it into smaller parts.');
    case 'unsupported_media_type': return t('The server cannot read this kind of file.');
    case 'body_timeout': return t('The connection is too slow. Try again.');
    case 'superseded': return t('This was saved, but somebody has changed it again since. Reload to see how it is now.');
    case 'idempotency_mismatch': return t('An earlier attempt with other values has gone through. Check its result before you try again.');
    case 'precondition_failed': case 'settings_changed': case 'version_conflict': case 'chart_replaced': case 'draft_changed': return t('Somebody else has just changed this, so nothing was saved. Check it, and try again.');
    case 'quota_exceeded': return t('This would exceed a quota of the venue. Delete events or charts that you no longer need, or ask an admin to raise it.');

    case 'unknown_event': return t('This event does not exist, or it is not at one of your venues.');
    case 'not_current_night': return t('This stay has no room to assign tonight.');
    case 'unit_unavailable': return t('A room that this needs is assigned to a guest.');
    case 'too_few_units': return t('An area would have more places than rooms.');
    case 'event_exists': return t('The venue already has an event at this date and time. Choose another time, or another screen, room or vehicle.');
    case 'event_deleted': return t('This event has been deleted.');
    case 'event_in_use': return t('This event has orders, recent payments or baskets with other events, so it cannot be deleted. Cancel it instead.');
    case 'event_cancelled': return t('This event is cancelled.');
    case 'not_on_sale': return error.sale_over ? t('The sale of this event has ended.') : t('The general sale of this event has not begun.');
    case 'too_many_changes': return t('The prices of this event have been changed too often, and must now stay as they are.');
    case 'unknown_chart': return t('This chart does not exist.');
    case 'unknown_draft': return t('This chart has no draft.');
    case 'chart_in_use': return t('An event uses this chart. Move the event to another chart, or delete it first.');
    case 'unknown_seat': case 'unknown_area': case 'unknown_section': return t('The event’s chart does not have some of these places.');
    case 'unknown_package': return t('This package does not exist.');
    case 'not_in_package': return t('The package is not sold for some of these places.');

    case 'seats_unavailable': return t('Some of these places are not available.');
    case 'out_of_stock': return t('Too few units are free. Units that are held, blocked or sold cannot be removed.');
    case 'count_changed': return t('The count has changed since you opened this form, so nothing was saved. Close it, and count again.');
    case 'unknown_item': return t('The stock has no such item.');
    case 'no_seating_plan': return t('This chart cannot be searched for the best seats. Name the seats instead.');
    case 'limit_exceeded':
      if ('all_nights' in error && error.all_nights) return plural('A buyer can have at most {n} ticket for all dates of the queue.', 'A buyer can have at most {n} tickets for all dates of the queue.', limit);
      return plural('A buyer can have at most {n} ticket for this event.', 'A buyer can have at most {n} tickets for this event.', limit);
    case 'claim_size': return quantity < fewest ? t('An order needs at least {n} tickets.', { n: fewest }) : plural('An order can have at most {n} ticket.', 'An order can have at most {n} tickets.', most);
    case 'sold_whole': return t('This table or box is only sold as a whole. Add its other seats.');
    case 'companion_needs_accessible': return t('A companion seat is only sold with a wheelchair place.');
    case 'orphan_seats': return t('This would leave a single empty seat, which the event does not allow. Add it, or move along the row.');
    case 'tickets_missing': return [
      needs ? t('{type} is only sold together with {others}.', { type, others: needs.join(' / ') }) : t('{type} is only sold together with another ticket.', { type }),
      per_needed && t('Each such ticket allows up to {n}.', { n: per_needed }),
    ].filter(Boolean).join(' ');
    case 'ticket_type_sold_out': return error.left
      ? plural('Only {n} ticket of the type {type} is left. Choose another type for the rest.', 'Only {n} tickets of the type {type} are left. Choose another type for the rest.', error.left, { type })
      : t('The ticket type {type} is sold out. Choose another type.', { type });
    case 'ticket_type_not_on_sale': return t('The ticket type {type} is not on sale now. Choose another type.', { type });
    case 'channel_key_refused': return t('The event has no such channel.');
    case 'places_promised': return t('These places are promised to buyers from the waiting room.');
    case 'admission_required': return t('This event sells through its waiting room.');
    case 'unknown_voucher': return t('This event has no such voucher.');
    case 'voucher_used_up': return t('This voucher is used up.');
    case 'voucher_expired': return t('This voucher has expired.');
    case 'voucher_too_small': return plural('This voucher covers only {n} ticket. Sell the others separately.', 'This voucher covers only {n} tickets. Sell the others separately.', limit);
    case 'too_many_vouchers': return t('The event cannot have more vouchers. Withdraw some that you no longer need.');
    case 'holds_exhausted': return t('This event has had too many baskets, and can sell no more. Tell an admin.');
    case 'not_changeable': return t('The held seats cannot be changed in this way. Choose them again.');
    case 'unknown_hold': case 'hold_expired': case 'stale_fencing_token': return t('The seats are no longer held. Choose them again.');
    case 'not_extendable': return t('The seats cannot be held any longer.');
    case 'already_booked': return t('This sale is already complete.');
    case 'prices_changed': return t('The prices have changed. The total is now {amount}.', { amount: money(error.amount) });

    case 'unknown_booking': return t('This order does not exist, or it is not at one of your venues.');
    case 'booking_changed': return t('Somebody else has changed this order in the meantime, so nothing was done.');
    case 'ticket_ended': return t('The ticket was cancelled, returned or replaced by a newer one.');
    case 'booking_exhausted': return t('This order has been changed too often. It can still be refunded.');
    case 'already_checked_in': return t('One of these tickets has been used. Undo its check-in first.');
    case 'unknown_checkin': return t('This check-in has been undone already.');
    case 'ticket_foreign': return t('This ticket is for another event.');
    case 'ticket_invalid': return t('This code was not issued here, or it was misread.');
    case 'not_for_resale': return t('These tickets are no longer for resale.');
    case 'own_listing': return t('The order has listed this place for resale. Withdraw it instead.');
    case 'payment_declined': return t('The payment was declined, so nothing was charged.');
    case 'payment_failed': return t('The payment could not be taken. Check its method and its amount, and try again.');
    case 'resale_closed': return t('The event’s setting “Resale” does not allow this at the moment.');
    case 'payment_required': return t('The new tickets cost {amount} more. Check the amount, and try again.', { amount: money(error.amount) });
    case 'amount_mismatch': return t('The amount due is {amount}, so nothing was charged. Check it, and try again.', { amount: money(error.due) });
    case 'payment_in_progress': return t('Another payment for these seats is in progress. Wait a moment, and try again.');
    case 'refund_too_high': return t('This is more than is left to refund.');
    case 'money_wanted': return t('This payment may still become an order, or it is disputed. Wait for the outcome.');
    case 'till_closed': return t('Somebody else has closed this till meanwhile.');

    case 'no_waiting_room': return t('This event has no waiting room.');
    case 'room_in_use': return t('A web site depends on this waiting room. Stop its gate first.');
    case 'room_closed': return t('The waiting room is closed.');
    case 'draw_not_done': return t('The draw has not finished yet. Wait a moment, and try again.');
    case 'too_many_lines': return t('The waiting room cannot have more lines. Remove a presale first.');
    case 'unknown_ticket': case 'unknown_entry': case 'not_waiting': return t('This person is no longer waiting.');

    case 'unknown_key': return t('This key no longer exists.');
    case 'too_many_keys': return t('There are too many keys. Revoke those that nobody uses.');
    case 'already_created': return t('It was created, but the response with its secret was lost. Revoke it in the list, and create another.');
    case 'has_dependents': return t('Nothing has changed yet. Choose what becomes of the access that it has created.');
    case 'unknown_session': return t('This session has ended already.');
    case 'too_many_sessions': return t('There are too many sessions. Revoke those that nobody uses.');
    case 'unknown_webhook': return t('This webhook no longer exists.');
    case 'webhook_exists': return t('The venue already has a webhook with this address.');
    case 'too_many_webhooks': return t('There are too many webhooks. Delete one first.');
    case 'unknown_node': case 'node_removed': return t('This node is no longer part of the cluster.');
    case 'staff_exists': return t('Somebody with this e-mail address is already on the staff list.');
    case 'unknown_staff': return t('This person is no longer on the staff list.');
    case 'too_many_staff': return t('The staff list is full. Remove people who have left.');
    case 'mail_off': return t('This server sends no mail. Ask whoever runs it to set that up.');
    case 'guest_checkout_off': return t('This event is not sold online to guests.');
    case 'confirmation_required': return t('Guests must confirm their e-mail address for this event.');
    case 'network_limit': return t('Too much has been requested from this network. Try again later, or from another network.');
    case 'code_invalid': return t('This code is wrong, or has expired.');
    case 'link_invalid': return t('This link no longer works.');
    case 'identity_provider_failed': return t('The identity provider cannot be used at the moment. Try again later, or ask an admin for a sign-in link.');
    default: return /^http_|^bad_answer$/.test(error.code) ? t('The server is not available at the moment. Try again shortly.') : undefined;
  }
}

/** Returns what went wrong, and for a write whose response was lost, what to do. `fieldLabel` is that of the field that the error is about. */
export function explain(error: unknown, fieldLabel?: string): string {
  if (!(error instanceof UsherError)) return error instanceof Error ? error.message : String(error);
  if (error.outcome === 'unknown') return t('The server did not confirm this. Try again: it will not be done twice.');
  if (error.status === 0) return t('The server cannot be reached. Check the connection, and try again.');
  const { detail, field, title } = error;
  if (detail !== serverText(error)) return detail;
  const about = field && detail.startsWith(`${field}: `) ? field : '';
  const text = inStaffWords(about ? detail.slice(about.length + 2) : detail || title) || t('The server has rejected this.');
  const sentence = sentenceForSubcode(error);
  if (sentence) return fieldLabel ? `${fieldLabel}: ${sentence}` : sentence;
  return sentenceFor(error) ?? asSentence(about ? `${fieldLabel ?? fieldName(about)}: ${text}` : text);
}

/** Returns what a developer or an operator needs to know of an error. */
export function errorDetails(error: unknown): [label: string, value: string | undefined][] {
  if (!(error instanceof UsherError)) return error instanceof Error && error.cause ? errorDetails(error.cause) : [];
  return [[t('Error code'), error.status ? `${error.code} (${error.status})` : error.code], [t('Field'), error.field], [t('Message'), serverText(error)], [t('Request'), error.requestId]];
}
