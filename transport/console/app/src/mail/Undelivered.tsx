import { MailCheck, RefreshCw } from 'lucide-preact';
import { call } from '../api/client';
import { useLoad, usePages } from '../api/load';
import { may } from '../session/caller';
import { EventName, OrderLink } from '../shell/names';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Empty, LinkButton, Notice, Page, PagedTable, toast } from '../ui';
import { useMailEnabled } from './sending';
import { MailStatus } from './words';

export const UNDELIVERED_PATH = '/orders/mail';

/** Appears while some mail of the caller's venues is undelivered. */
export function UndeliveredNotice() {
  const mail = useMailEnabled();
  const { value: page } = useLoad(async (signal) => (mail ? call('GET', '/v1/mail/failed', { signal }) : undefined), [mail], { every: 30_000 });
  const n = page?.items.length;
  if (!n) return null;
  return (
    <Notice tone="warn" action={<LinkButton href={UNDELIVERED_PATH}>{t('Undelivered mail')}</LinkButton>}>
      {page.next ? t('More than {n} messages have not reached their buyers.', { n }) : plural('{n} message has not reached its buyer.', '{n} messages have not reached their buyers.', n)}
    </Notice>
  );
}

export function Undelivered() {
  const pages = usePages((after, signal) => call('GET', '/v1/mail/failed', { query: { after, limit: 25 }, signal }), []); // each row reads its order
  async function retry() {
    const { messages } = await call('POST', '/v1/mail/retry');
    toast(plural('{n} message is being tried again.', '{n} messages are being tried again.', messages));
    pages.reload();
  }
  return (
    <Page
      title={t('Undelivered mail')} subtitle={t('Open an order to correct its address. Usher keeps trying delayed messages.')}
      actions={may('govern') && Boolean(pages.value?.items.length) && <ActionButton icon={RefreshCw} action={retry}>{t('Retry all')}</ActionButton>}
    >
      {pages.value && 'incomplete' in pages.value && <Notice tone="warn">{t('A part of the server has stopped, so some messages may be missing.')}</Notice>}
      <PagedTable
        label={t('Undelivered mail')} pages={pages} rowKey={(_, i) => i} empty={<Empty icon={MailCheck} title={t('No undelivered mail')} />}
        columns={[
          { title: t('About'), cell: ({ booking_id, event_id }) => <>{booking_id ? <OrderLink id={booking_id} /> : t('An offer from the waiting list or a ballot')}<small class="orders-line"><EventName id={event_id} /></small></> },
          { title: t('Status'), cell: (message) => <MailStatus {...message} /> },
          { title: t('Last attempt'), minor: true, cell: ({ at }) => formatDateTime(at) },
        ]}
      />
    </Page>
  );
}
