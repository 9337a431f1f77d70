// Records that staff have paid out a refund which no payment provider can make, such as that of a cash sale.
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { tenderName, tillName, type Tender } from '../counter/payment';
import { t } from '../text/t';
import { Dialog, Form, SelectField, Stat, toast } from '../ui';
import { explainConflict, type ChangeProps } from './order';
import { money } from './words';

export function PayoutDialog({ order: { booking }, onDone, onClose }: ChangeProps) {
  const { owed, currency, entries } = booking.ledger!;
  const debts = entries.filter((entry) => entry.state === 'owed').sort((a, b) => b.amount - a.amount);
  const atTill = debts.every(({ method }) => method === 'cash' || method === 'card');
  const [how, setHow] = useState<Tender | ''>(atTill ? (debts[0].method as Tender) : '');

  // The server checks the amount against what is owed, so this fails if a colleague has already paid it out.
  async function record(attempt: Attempt) {
    const body = { amount: { amount: owed, currency }, by: tillName(), with: how || undefined };
    onDone(await call('POST', '/v1/bookings/{booking_id}/payout', { path: { booking_id: booking.booking_id }, body, ...attempt }).catch(explainConflict));
    toast(t('The payout of {amount} is recorded.', { amount: money(owed, currency) }));
    onClose();
  }
  const options: [Tender | '', string][] = [['cash', tenderName('cash')], ['card', tenderName('card')]];
  if (!atTill) options.unshift(['', t('The way it was paid')]);
  return (
    <Dialog title={t('Pay out the refund')} onClose={onClose}>
      <Form submit={t('Record payout')} onSubmit={record}>
        <dl class="stats"><Stat label={t('Give the buyer')} value={money(owed, currency)} /></dl>
        <SelectField label={t('Method')} name="with" value={how} onChange={setHow} options={options} hint={how && t('It counts in the till of {name}.', { name: tillName() })} />
        <p class="muted">{t('Usher moves no money, and a recorded payout cannot be undone. If you close this, the order stays marked “To pay out”.')}</p>
      </Form>
    </Dialog>
  );
}
