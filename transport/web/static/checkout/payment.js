import { UsherError } from '../client/errors.js';

/** Stages that have the same text as an error of the API. */
const ERRORS = { declined: 'payment_declined', refused: 'payment_declined', failed: 'payment_failed', expired: 'hold_expired' };

/**
 * Returns the text for a stage. The payment's `reason` is left out: the provider writes it in English, and often for developers.
 *
 * @param {import('../texts/words.js').Words} words
 * @param {import('../client/stage.js').Stage} stage
 * @param {import('../usher.js').HoldPayment} [payment]
 * @returns {{kind: "info"|"warn", text: string}|null}  null if the basket shows it already
 */
export function stageWords(words, stage, payment) {
  if (stage === 'held') return null;
  if (stage === 'booked') return payment?.late ? { kind: 'info', text: words.text('payment.booked_late') } : null;
  const text = ERRORS[stage] ? words.explain(new UsherError({ code: ERRORS[stage], still_held: stage === 'refused', decline_code: payment?.decline_code })) : words.text(`payment.stage.${stage}`);
  return { kind: stage === 'paying' || stage === 'late' || stage === 'returning' ? 'info' : 'warn', text };
}
