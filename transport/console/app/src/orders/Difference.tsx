// What the server's preview says that a change does to an order's money.
import type { Api } from '../api/types';
import { plural, t } from '../text/t';
import { taxAmounts } from '../text/tax';
import { Notice } from '../ui';
import { refundRoute } from './RefundDialog';
import { money } from './words';

/** `count` is how many tickets get new codes. */
export function Difference({ booking, count, preview: { due, refund, currency, tax } }: { booking: Api['Booking']; count: number; preview: Api['ChangePreview'] }) {
  return (
    <Notice>
      <p>
        <strong>{due > 0 ? t('The buyer pays {amount} more.', { amount: money(due, currency) }) : refund > 0 ? t('The buyer gets {amount} back.', { amount: money(refund, currency) }) : t('The price stays the same.')}</strong>
        {refund > 0 && ` ${refundRoute(booking)}`}
      </p>
      {tax?.rates && <p>{t('The order’s tax changes by {taxes}', { taxes: taxAmounts(tax, currency, refund > 0 ? -1 : 1) })}</p>}
      {count > 0 && <p>{plural('{n} ticket gets a new code, and its old code no longer admits.', '{n} tickets get new codes, and their old codes no longer admit.', count)}</p>}
    </Notice>
  );
}
