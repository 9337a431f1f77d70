import { UsherError } from '../client/errors.js';
import { explain } from '../texts/errorwords.js';

const WORDS = {
  paying: 'Your payment has not been confirmed yet. Your seats stay yours while we wait, and you can leave this page open or come back to it.',
  late: 'The time for your seats ran out before the payment was confirmed. We are checking the payment. You need not do anything.',
  returning: 'You have no booking. Any money that was reserved or taken is on its way back to you.',
  returned: 'You have no booking, and you have paid nothing: any money that was reserved or taken has been returned.',
  released: 'Your seats have been released.',
};

/** Stages that have the same text as an error of the API. */
const ERRORS = { declined: 'payment_declined', refused: 'payment_declined', failed: 'payment_failed', expired: 'hold_expired' };

/**
 * Returns the text for a stage.
 *
 * @param {import('../client/stage.js').Stage} stage
 * @param {import('../usher.js').HoldPayment} [payment]
 * @returns {{kind: "info"|"warn", text: string}|null}  null if the basket shows it already
 */
export function stageWords(stage, payment) {
  if (stage === 'booked') return payment?.late ? { kind: 'info', text: 'Your payment came late, but your seats were still free: they are booked.' } : null;
  const text = ERRORS[stage] ? explain(new UsherError({ code: ERRORS[stage], still_held: stage === 'refused' }), false) : WORDS[stage];
  if (!text) return null;
  const reason = ['declined', 'refused', 'failed'].includes(stage) && payment?.reason ? ` The reason given: ${payment.reason}` : '';
  return { kind: stage === 'paying' || stage === 'late' || stage === 'returning' ? 'info' : 'warn', text: text + reason };
}
