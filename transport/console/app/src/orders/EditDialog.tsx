import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { useMailEnabled } from '../mail/sending';
import { t } from '../text/t';
import { Dialog, Form, TextField, toast } from '../ui';
import { detailName } from './cards';
import { byPlace, explainConflict, grouped, samePlaceIn, type ChangeProps } from './order';

type Texts = Map<string, string>;

/** Returns a merge patch with the texts that were changed. An empty one is removed. */
function changes(before: Texts, now: Texts): Record<string, string | null> {
  return Object.fromEntries([...now].filter(([key, text]) => text.trim() !== before.get(key)).map(([key, text]) => [key, text.trim() || null]));
}

function useTexts(entries: [string, unknown][]) {
  const before: Texts = new Map(entries.map(([key, value]) => [key, String(value ?? '')]));
  const [now, setNow] = useState(before);
  return {
    keys: [...before.keys()],
    patch: changes(before, now),
    field: (...keys: string[]) => ({ value: now.get(keys[0])!, onChange: (text: string) => setNow(new Map([...now, ...keys.map((key) => [key, text] as const)])) }),
  };
}

export function EditDialog({ order, onDone, onClose }: ChangeProps) {
  const { booking, tickets } = order;
  const mail = useMailEnabled();
  const buyer = useTexts([['buyer_name', booking.buyer_name], ['email', booking.email], ['order_reference', booking.order_reference]]);
  const names = useTexts(tickets.map((ticket) => [ticket.ticket_id, ticket.name]));
  const details = useTexts(Object.entries({ note: '', ...booking.metadata }));

  async function save(attempt: Attempt) {
    if ([buyer, names, details].some(({ patch }) => Object.keys(patch).length > 0)) {
      const body = { ...buyer.patch, names: names.patch, metadata: details.patch, if_revision: booking.revision };
      onDone(await call('PATCH', '/v1/bookings/{booking_id}', { path: { booking_id: booking.booking_id }, body, ...attempt }).catch(explainConflict));
      toast(t('The order is saved.'));
    }
    onClose();
  }
  return (
    <Dialog title={t('Edit the order')} onClose={onClose}>
      <Form submit={t('Save')} onSubmit={save} onCancel={onClose}>
        <TextField label={t('Name')} name="buyer_name" maxBytes={128} {...buyer.field('buyer_name')} />
        <TextField label={t('E-mail')} name="email" inputMode="email" maxBytes={254} hint={mail && t('A buyer who gets mail is sent the tickets at the new address.')} {...buyer.field('email')} />
        <TextField label={t('Order number')} name="order_reference" maxBytes={128} hint={booking.imported && t('An import knows this order by its number.')} {...buyer.field('order_reference')} />
        {details.keys.map((key) => <TextField key={key} label={detailName(key)} name={`metadata.${key}`} maxBytes={512} hint={key === 'note' && t('The buyer can see it.')} {...details.field(key)} />)}
        {tickets.length > 0 && (
          <fieldset>
            <legend>{t('Names on the tickets')}</legend>
            {byPlace(order, tickets).flatMap((same) => grouped(same, (ticket) => ticket.name ?? '')).map((same) => (
              <TextField key={same[0].ticket_id} label={samePlaceIn(order, same)} name={`names.${same[0].ticket_id}`} maxBytes={128} {...names.field(...same.map((ticket) => ticket.ticket_id))} />
            ))}
          </fieldset>
        )}
      </Form>
    </Dialog>
  );
}
