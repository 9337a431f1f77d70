// The Payments tab of Operations: payments that wait for their provider, failed refunds, and chargebacks.
import { CircleCheck } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { call } from '../api/client';
import { usePages } from '../api/load';
import type { Api } from '../api/types';
import { methodName, reasonText } from '../orders/words';
import { caller } from '../session/caller';
import { EventName } from '../shell/names';
import { eventPath, orderPath } from '../shell/paths';
import { formatDateTime, formatMoney } from '../text/format';
import { t } from '../text/t';
import { Badge, Button, Card, Confirm, Details, Empty, Notice, PagedTable, SelectField, Table, toast } from '../ui';

export function Payments() {
  return (
    <>
      <OpenPayments />
      <Disputes />
    </>
  );
}

function Subject({ of }: { of: { event_id: string; booking_id?: string } }) {
  return of.booking_id ? <Link href={orderPath(of.booking_id)}>{t('Order')}</Link> : <Link href={eventPath(of.event_id)}>{t('Hold')}</Link>;
}

const eventColumn = () => ({ title: t('Event'), minor: true, cell: (of: { event_id: string }) => <EventName id={of.event_id} /> });

function OpenPayments() {
  const [first, setFirst] = useState<Api['OpenPaymentPage']>();
  const [resolving, setResolving] = useState<Api['OpenPayment']>();
  const pages = usePages(async (after, signal) => {
    const page = await call('GET', '/v1/admin/payments/open', { query: { after }, signal });
    if (!after) setFirst(page); // only it has the failed refunds
    return page;
  }, []);
  const steps = { authorize: t('Authorization'), capture: t('Capture'), void: t('Void'), refund: t('Refund') };
  const money = (amount?: Api['Money']) => amount && formatMoney(amount);
  return (
    <>
      <Card title={t('Open payments')} actions={<Button busy={pages.loading} onClick={pages.reload}>{t('Refresh')}</Button>}>
        {first?.incomplete && <Notice tone="warn">{t('A group has halted, so this list may be incomplete.')}</Notice>}
        {first?.failed_refunds_problem && <Notice tone="warn">{first.failed_refunds_problem}</Notice>}
        <PagedTable
          label={t('Open payments')}
          pages={pages}
          rowKey={(payment) => payment.checkout_id}
          empty={<Empty icon={CircleCheck} title={t('No payment is waiting for its provider')} />}
          columns={[
            { title: t('Payment'), cell: (payment) => <Subject of={payment} /> },
            eventColumn(),
            { title: t('Waits for'), cell: (payment) => <>{steps[payment.wants]} {payment.on_its_way && <Badge tone="info">{t('On its way')}</Badge>} {payment.problem && <Badge tone="bad">{t('Failed')}</Badge>}<Details items={[[t('Message'), payment.problem], [t('Reference'), payment.payment_id]]} /></> },
            { title: t('Provider'), minor: true, cell: (payment) => methodName(payment.method) },
            { title: t('Since'), minor: true, cell: (payment) => formatDateTime(payment.since) },
            { title: t('Amount'), end: true, cell: (payment) => money(payment.to_return ?? payment.amount) },
            { title: t('Actions'), end: true, cell: (payment) => ['refund', 'void'].includes(payment.wants) && <Button onClick={() => setResolving(payment)}>{t('Resolve')}</Button> },
          ]}
        />
      </Card>
      {first?.failed_refunds && (
        <Card title={t('Refunds that the bank has returned')}>
          <p>{t('Refund these buyers in another way.')}</p>
          <Table
            label={t('Refunds that the bank has returned')}
            rows={first.failed_refunds}
            rowKey={(refund) => refund.refund_id}
            columns={[
              { title: t('Payment'), cell: (refund) => <Subject of={refund} /> },
              eventColumn(),
              { title: t('Reason'), cell: (refund) => reasonText(refund.reason) },
              { title: t('Failed'), minor: true, cell: (refund) => formatDateTime(refund.failed_at) },
              { title: t('Amount'), end: true, cell: (refund) => money(refund.amount) },
            ]}
          />
        </Card>
      )}
      {resolving && <Resolve payment={resolving} onDone={pages.reload} onClose={() => setResolving(undefined)} />}
    </>
  );
}

function Resolve({ payment, onDone, onClose }: { payment: Api['OpenPayment']; onDone: () => void; onClose: () => void }) {
  const amount = payment.to_return ?? payment.amount;
  async function resolve({ reason }: { reason: string }) {
    await call('POST', '/v1/admin/payments/end', { body: { checkout_id: payment.checkout_id, by: caller.value?.name || 'console', reason } });
    toast(t('The payment is resolved.'));
    onDone();
  }
  return (
    <Confirm title={t('Resolve the payment manually')} confirm={t('Resolve payment')} onConfirm={resolve} onClose={onClose}>
      <p>{t('Usher stops asking {provider} to return {amount}. Do this only if you have refunded the buyer in another way.', { provider: payment.method, amount: amount ? formatMoney(amount) : t('the money') })}</p>
    </Confirm>
  );
}

type Status = Api['Dispute']['status'];

function Disputes() {
  const [status, setStatus] = useState<Status>('open');
  const pages = usePages((after, signal) => call('GET', '/v1/disputes', { query: { status, after }, signal }), [status]);
  return (
    <Card title={t('Chargebacks')} actions={<SelectField<Status> label={t('Status')} hideLabel value={status} onChange={setStatus} options={[['open', t('Open')], ['won', t('Won')], ['lost', t('Lost')]]} />}>
      <PagedTable
        label={t('Chargebacks')}
        pages={pages}
        rowKey={(dispute) => dispute.booking_id + dispute.dispute_id}
        empty={<Empty icon={CircleCheck} title={t('No chargebacks')} />}
        columns={[
          { title: t('Payment'), cell: (dispute) => <Subject of={dispute} /> },
          eventColumn(),
          { title: t('Case'), minor: true, cell: (dispute) => <>{reasonText(dispute.reason)}<Details items={[[t('Reference'), dispute.dispute_id]]} /></> },
          { title: t('Opened'), minor: true, cell: (dispute) => formatDateTime(dispute.opened_at) },
          { title: t('Amount'), end: true, cell: (dispute) => formatMoney(dispute.amount) },
        ]}
      />
    </Card>
  );
}
