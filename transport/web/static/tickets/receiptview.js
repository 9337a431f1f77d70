import { h } from '../elements/dom.js';
import { receipt } from './receipt.js';

/** Returns a line of a list of amounts. @param {...string} texts  its label and its amount, or one sentence */
export const part = (...texts) => h('p.part', {}, ...texts.map((text) => h('span', {}, text)));

/** Returns the last line of such a list. @param {string} label @param {string} amount */
export const total = (label, amount) => h('p.total', {}, h('span', {}, label), h('strong', {}, amount));

/** Returns a booking's receipt; false if it has no price. @type {(...of: Parameters<typeof receipt>) => HTMLElement|false} */
export function receiptView(words, booking, itemized) {
  const money = receipt(words, booking, itemized);
  return Boolean(money) && h('div.parts.receipt', {},
    ...money.charges.map((line) => part(...line)),
    total(...money.total),
    ...money.taxes.map((text) => part(text)),
    money.payments.length > 0 && h('p.part.payments', {}, words.facts(money.payments.map((line) => line.join(' ')))));
}

/**
 * Returns what a cancellation would refund, with the amounts that add up to it; false if no money is involved.
 *
 * @param {import('../texts/words.js').Words} words
 * @param {Awaited<ReturnType<import('../usher.js').Usher['previewCancel']>>} preview
 * @param {string} code  the booking's, if there are several
 */
export function refundView(words, { currency, cancelled, refund, kept, covered = 0, tax }, code) {
  const money = (amount) => words.money({ amount, currency });
  const amounts = Object.entries({ for_tickets: cancelled?.tickets, fees: cancelled?.booking_fees, kept: -kept, charged_back: -covered }).filter(([, amount]) => amount);
  return (refund > 0 || amounts.length > 0) && h('div.parts.refund-preview', {},
    code && h('strong', {}, words.text('booking.reference', { id: code })),
    ...(amounts.length > 1 ? amounts : []).map(([name, amount]) => part(words.text(`booking.${name}`), money(amount))),
    total(words.text('cancel.back'), money(refund)),
    ...words.taxes(tax?.rates, { currency }).map((text) => part(text)));
}
