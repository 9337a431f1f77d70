import { Mail } from 'lucide-preact';
import { useEffect } from 'preact/hooks';
import { useLoad } from '../api/load';
import type { Order } from '../orders/order';
import { may } from '../session/caller';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Button, Card, Loaded, Notice, Table } from '../ui';
import { readMail, useMailEnabled } from './sending';
import { kindName, MailStatus } from './words';

interface Props {
  order: Order;
  /** The props of a button that opens the `SendDialog`. */
  sender: object;
}

/** The messages about an order, on a server that sends mail. */
export function OrderMail(props: Props) {
  return useMailEnabled() ? <Messages {...props} /> : null;
}

function Messages({ order, sender }: Props) {
  const { booking, event } = order;
  const load = useLoad((signal) => readMail(booking.booking_id, signal), [booking.booking_id]);
  const { reload } = load;
  useEffect(() => reload, [order, reload]); // whenever the order has been read again
  const last = load.value?.at(-1);
  const sends = may('run') && load.value && (last || booking.status === 'booked');
  return (
    <Card title={t('Mail')} actions={sends && <Button icon={Mail} {...sender}>{last ? t('Send again') : t('E-mail tickets')}</Button>}>
      {last?.status === 'rejected' && <Notice tone="warn">{t('The mail server has rejected the last message. Check the address with the buyer, and send it again.')}</Notice>}
      {last?.status === 'deferred' && <Notice>{t('The mail server has not accepted the last message yet. Usher keeps trying.')}</Notice>}
      <Loaded load={load}>
        {(messages) => (
          <Table
            label={t('Messages')} rows={messages} rowKey={(_, i) => i} empty={<p class="muted">{t('Usher has sent nothing about this order.')}</p>}
            columns={[
              { title: t('Message'), cell: ({ kind, to }) => <>{kindName(kind)}<small class="orders-line">{to ?? t('To an earlier address')}</small></> },
              { title: t('Status'), cell: (message) => <><MailStatus {...message} /><small class="orders-line">{message.at && formatDateTime(message.at, event.timezone)}</small></> },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
