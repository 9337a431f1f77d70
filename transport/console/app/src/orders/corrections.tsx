// The dialogs that revise an order's ledger.
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { tenderName } from '../counter/payment';
import { t } from '../text/t';
import { AmountField, Confirm, Facts, SelectField, toast } from '../ui';
import { entryName } from './Ledger';
import { explainConflict, type ChangeProps } from './order';
import { money } from './words';

/** Returns the payments in cash or by card, each with the shares of all its events. */
export function counterPayments({ ledger }: Api['Booking']): Api['LedgerEntry'][] {
  const byId = new Map<string | undefined, Api['LedgerEntry']>();
  for (const e of ledger?.entries ?? []) {
    if (e.type === 'payment' && e.amount > 0 && (e.method === 'cash' || e.method === 'card')) byId.set(e.payment_id, { ...e, amount: e.amount + (byId.get(e.payment_id)?.amount ?? 0) });
  }
  return [...byId.values()];
}

export function TenderDialog({ order: { booking }, onDone, onClose }: ChangeProps) {
  const payments = counterPayments(booking);
  const [chosen, setChosen] = useState('0');
  const payment = payments[Number(chosen)];
  const method = payment.method === 'cash' ? 'card' : 'cash';
  const nameOf = (e: Api['LedgerEntry']) => `${entryName(e)}, ${money(e.amount, booking.ledger!.currency)}`;
  async function correct(attempt: Attempt) {
    onDone(await call('POST', '/v1/bookings/{booking_id}/tender', { path: { booking_id: booking.booking_id }, body: { method, payment_id: payment.payment_id }, ...attempt }));
    toast(t('The payment is corrected.'));
  }
  return (
    <Confirm title={t('Correct the payment')} confirm={method === 'card' ? t('Change to card') : t('Change to cash')} onConfirm={correct} onClose={onClose}>
      {payments.length > 1 && <SelectField label={t('Payment')} value={chosen} onChange={setChosen} options={payments.map((e, i): [string, string] => [String(i), nameOf(e)])} />}
      <Facts items={[[t('Payment'), payments.length === 1 && nameOf(payment)], [t('Entered as'), tenderName(payment.method)], [t('Till'), payment.seller]]} />
      <p class="muted">{t('No money moves. The till and the reports follow, but a closing that was already made stays as it is.')}</p>
    </Confirm>
  );
}

export function KeptRefundDialog({ order: { booking }, onDone, onClose }: ChangeProps) {
  const { kept, currency } = booking.ledger!;
  const [amount, setAmount] = useState<number | undefined>(kept);
  async function refund(attempt: Attempt) {
    const body = { amount: { amount: amount ?? 0, currency }, if_revision: booking.revision };
    onDone(await call('POST', '/v1/bookings/{booking_id}/refund', { path: { booking_id: booking.booking_id }, body, ...attempt }).catch(explainConflict));
    toast(t('{amount} is no longer kept.', { amount: money(body.amount.amount, currency) }));
  }
  return (
    <Confirm title={t('Return kept money')} confirm={t('Refund')} onConfirm={refund} onClose={onClose}>
      <AmountField label={t('Amount')} name="amount" required currency={currency} value={amount} onChange={setAmount} hint={t('You have kept {amount}.', { amount: money(kept, currency) })} />
      <p>{t('It is refunded to the payments that it was kept from. Pay nothing out yet: if you have to, the next step says how much.')}</p>
    </Confirm>
  );
}
