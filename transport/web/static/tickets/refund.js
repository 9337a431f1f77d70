/** What a buyer gets back for tickets, and whether they have it yet. */
import { sum } from '../event/money.js';

/** @typedef {import('../usher.js').Booking} Booking @typedef {import('../usher.js').Ticket} Ticket @typedef {import('../event/money.js').Money} Money */

/**
 * Returns the refund for some tickets of a booking: what was paid for each. Cancelling the last ticket also refunds the fees per
 * booking, which resale never does.
 *
 * @param {"resale"|"cancel"} kind @param {Booking} booking @param {Ticket[]} tickets
 * @returns {Money|undefined} undefined if the tickets have no price
 */
export function refundOf(kind, booking, tickets) {
  const { amount, refunded, ledger } = booking;
  if (refundsAll(kind, booking, tickets)) {
    return { ...amount, amount: ledger ? ledger.net - ledger.kept : amount.amount - (refunded?.amount ?? 0) }; // the response to a sale has no ledger
  }
  return sum(tickets.map((t) => t.price))?.[0];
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

/** Says that an amount is refunded, or will be; '' for none. @param {import('../texts/words.js').Words} words @param {Booking} booking @param {Money} [amount] */
export function refundWords(words, { ledger }, amount) {
  if (!(amount?.amount > 0)) return '';
  const refunds = ledger?.entries.filter((entry) => entry.type === 'refund') ?? [];
  const done = refunds.length > 0 && refunds.every(({ state }) => state !== 'pending');
  const owed = Math.min(ledger?.owed ?? 0, amount.amount);
  const say = (key, part) => part > 0 && words.text(key, { amount: words.money({ ...amount, amount: part }) });
  return words.sentences(say(done ? 'cancel.refunded' : 'cancel.refunding', amount.amount - owed), say('cancel.owed', owed));
}

/** Returns what was paid and refunded, and the taxes in the rest; null without taxes. @param {import('../texts/words.js').Words} words @param {import('../usher.js').Booking} [booking] */
export function receipt(words, booking) {
  const tax = (booking?.ledger ?? booking)?.tax;
  if (!tax?.rates) return null;
  const { currency } = booking.ledger ?? booking.amount;
  const { paid = tax.gross, refunded = 0, owed = 0 } = booking.ledger ?? {};
  const sum = (key, amount) => amount > 0 && `${words.text(key)} ${words.money({ amount, currency })}`;
  return words.facts([sum('booking.paid', paid), sum('booking.refunded', refunded - owed), paid !== tax.gross && sum('basket.total', tax.gross), ...words.taxes(tax.rates, { currency })]);
}
