/** What a buyer would get back for tickets. receipt.js has what they did get. */
import { sum } from '../event/money.js';

/** @typedef {import('../usher.js').Booking} Booking @typedef {import('../usher.js').Ticket} Ticket @typedef {import('../event/money.js').Money} Money */

/**
 * Returns the refund for some tickets of a booking: what was paid for each. Cancelling the last ticket also refunds the fees per
 * booking, which resale never does.
 *
 * @param {"resale"|"cancel"} kind @param {Booking} booking @param {Ticket[]} tickets
 * @returns {Money|undefined} undefined if the tickets have no price, or if a chargeback may replace some of their refund
 */
export function refundOf(kind, booking, tickets) {
  const { amount, refunded, ledger } = booking;
  if (refundsAll(kind, booking, tickets)) {
    return { ...amount, amount: ledger ? ledger.net - ledger.kept : amount.amount - (refunded?.amount ?? 0) }; // the response to a sale has no ledger
  }
  return ledger?.charged_back ? undefined : sum(tickets.map((t) => t.price))?.[0];
}

/** Returns the taxes in refundOf(); undefined if kept money has an unknown part of them. @param {"resale"|"cancel"} kind @param {Booking} booking @param {Ticket[]} tickets */
export function refundedTaxes(kind, booking, tickets) {
  if (!refundsAll(kind, booking, tickets)) return tickets.flatMap((t) => t.tax?.rates ?? []);
  const { tax } = booking.ledger ?? booking;
  return !tax || tax.gross === refundOf(kind, booking, tickets).amount ? tax?.rates ?? [] : undefined;
}

/** @param {"resale"|"cancel"} kind @param {Booking} booking @param {Ticket[]} tickets */
function refundsAll(kind, { amount, ledger, tickets: all }, tickets) {
  return kind === 'cancel' && amount && tickets.length === all.length && !ledger?.for_resale;
}
