// What the server's preview says that a change does to an order's money.
import type { Api } from '../api/types';
import { plural, t } from '../text/t';
import { taxAmounts } from '../text/tax';
import { Notice } from '../ui';
import { methodName, money } from './words';

/** `count` is how many tickets get new codes. */
export function Difference({ count, preview }: { count: number; preview: Api['ChangePreview'] }) {
  const { due, refund, covered = 0, currency, tax_change } = preview;
  return (
    <Notice>
      {due > 0 && <p><strong>{t('The buyer pays {amount} more.', { amount: money(due, currency) })}</strong></p>}
      {refund > 0 && <p><strong>{t('The buyer gets {amount} back.', { amount: money(refund, currency) })}</strong></p>}
      {!due && !refund && !covered && <p><strong>{t('The price stays the same.')}</strong></p>}
      <RefundRoutes preview={preview} />
      {tax_change && <p>{t('The order’s tax changes by {taxes}', { taxes: taxAmounts(tax_change, currency) })}</p>}
      {count > 0 && <p>{plural('{n} ticket gets a new code, and its old code no longer admits.', '{n} tickets get new codes, and their old codes no longer admit.', count)}</p>}
    </Notice>
  );
}

/** Says how the money of each payment reaches the buyer. */
export function RefundRoutes({ preview: { refunds = [], covered = 0, currency } }: { preview: Api['ChangePreview'] }) {
  function routeOf(refund: Api['PaymentRefund']) {
    const values = { amount: money(refund.amount, currency), method: methodName(refund.method) };
    if (refund.on_hold) return t('{method}: {amount} waits until the dispute is decided. Do not pay it out.', values);
    if (refund.by_hand) return t('{method}: you pay out {amount} yourself, in the next step.', values);
    return t('{method}: the payment provider returns {amount}. Do not pay it out.', values);
  }
  return (
    <>
      {refunds.map((refund, i) => <p key={i}>{routeOf(refund)}</p>)}
      {covered > 0 && <p>{t('The payment is disputed. The bank has taken back {amount}, which is therefore not refunded.', { amount: money(covered, currency) })}</p>}
    </>
  );
}
