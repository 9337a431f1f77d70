import type { Api } from '../api/types';
import { t } from '../text/t';
import { Badge } from '../ui';

type Message = Api['MailLogEntry'];

export function kindName(kind: Message['kind']): string {
  const names = {
    tickets: t('Tickets'), order_changed: t('Order changed'), order_cancelled: t('Order cancelled'),
    event_postponed: t('Event postponed'), event_cancelled: t('Event cancelled'), refund_changed: t('Refund update'),
  };
  return names[kind] ?? t('Message');
}

export function MailStatus({ status, reply_code }: Pick<Message, 'status' | 'reply_code'>) {
  const badges = {
    queued: <Badge tone="info">{t('Waiting to be sent')}</Badge>, sent: <Badge tone="good">{t('Sent')}</Badge>,
    deferred: <Badge tone="warn">{t('Delayed')}</Badge>, rejected: <Badge tone="bad">{t('Not delivered')}</Badge>,
  };
  return <>{badges[status]}{reply_code && <small class="orders-line">{t('Mail server’s code: {code}', { code: String(reply_code) })}</small>}</>;
}
