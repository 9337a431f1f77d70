import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import type { Api } from '../api/types';
import { t } from '../text/t';
import { Dialog, Form, TextField, toast } from '../ui';
import { sendTickets, sendUnlessAutomatic } from './sending';

interface Props {
  order: { booking: Api['Booking'] };
  onDone: (booking: Api['Booking']) => void;
  onClose: () => void;
}

/** Sends one message with an order's tickets, to its address or to a corrected one. */
export function SendDialog({ order: { booking }, onDone, onClose }: Props) {
  const { booking_id, email: stored = '' } = booking;
  const [typed, setTyped] = useState(stored);

  async function send(attempt: Attempt) {
    const email = typed.trim();
    const now = email === stored ? booking : await call('PATCH', '/v1/bookings/{booking_id}', { path: { booking_id }, body: { email }, ...attempt });
    const isNew = now.email?.toLowerCase() !== stored.toLowerCase();
    await (isNew ? sendUnlessAutomatic : sendTickets)(booking_id, `${attempt.idempotencyKey}-mail`);
    toast(t('The message is on its way to {address}.', { address: now.email ?? '' }));
    onDone(now);
    onClose();
  }
  return (
    <Dialog title={booking.status === 'cancelled' ? t('E-mail the cancellation') : t('E-mail the tickets')} onClose={onClose}>
      <Form submit={t('Send')} onSubmit={send} onCancel={onClose}>
        <TextField
          label={t('E-mail')} name="email" inputMode="email" required format="filled" maxLength={254} value={typed} onChange={setTyped}
          hint={stored && t('A corrected address is saved in the order. If a stranger has received the tickets, reissue them afterwards.')}
        />
      </Form>
    </Dialog>
  );
}
