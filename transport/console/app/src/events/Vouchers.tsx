import { Download, Plus, Sparkles, Upload } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call, saveAs, send } from '../api/client';
import { usePages, useSettled } from '../api/load';
import type { Result } from '../api/types';
import { savedText, useApplyTo } from '../series/applyTo';
import type { EventTabProps } from '../shell/screens';
import { formatDateTime, formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Button, Card, Confirm, PagedTable, SearchField, toast } from '../ui';
import { shareText } from './fields';
import { VoucherDialog, type Source } from './VoucherDialog';

type Voucher = Result<'GET', '/v1/events/{event_id}/vouchers'>['items'][number];

const usage = (used = 0, most?: number) => (most ? t('{used} of {most}', { used, most }) : formatNumber(used));

export function Vouchers({ event, onChange, currency }: EventTabProps & { currency: string }) {
  const path = { event_id: event.event_id };
  const [search, setSearch] = useState('');
  const code = useSettled(search.trim());
  const pages = usePages((after, signal) => call('GET', '/v1/events/{event_id}/vouchers', { path, query: { code, after, limit: 200 }, signal }), [path, code]);
  const [source, setSource] = useState<Source>();
  const [withdrawn, setWithdrawn] = useState<Voucher>();
  const any = Boolean(event.has_vouchers || pages.value?.items.length || search);
  const download = async () => saveAs(await send('GET', '/v1/events/{event_id}/vouchers', { path, query: { format: 'csv' } }), 'vouchers.csv');
  function changed() {
    pages.reload();
    onChange();
  }
  const actions = (
    <>
      <Button icon={Plus} onClick={() => setSource('code')}>{t('Add a voucher')}</Button>
      <Button icon={Sparkles} onClick={() => setSource('count')}>{t('Generate codes')}</Button>
      <Button icon={Upload} onClick={() => setSource('file')}>{t('Import a list')}</Button>
    </>
  );
  return (
    <Card title={t('Vouchers')} actions={actions}>
      {any && (
        <div class="toolbar">
          <SearchField label={t('Find a whole code')} value={search} onChange={setSearch} />
          <ActionButton icon={Download} action={download}>{t('Download CSV')}</ActionButton>
        </div>
      )}
      <PagedTable
        label={t('List of vouchers')}
        pages={pages}
        rowKey={(voucher) => voucher.code}
        empty={<p class="muted">{code ? t('No voucher has this code.') : t('There are no vouchers. Buyers get a field for a code once there is one.')}</p>}
        columns={[
          { title: t('Code'), cell: (voucher) => <code class="nowrap">{voucher.code}</code> },
          { title: t('Discount'), end: true, cell: shareText },
          { title: t('Orders'), end: true, minor: true, cell: (voucher) => <>{usage(voucher.used, voucher.uses)}{voucher.scope === 'series' && <small class="events-detail">{t('in the whole series')}</small>}</> },
          { title: t('Tickets'), end: true, minor: true, cell: (voucher) => usage(voucher.tickets_used, voucher.tickets) },
          { title: t('Valid until'), minor: true, cell: (voucher) => (voucher.valid_until ? formatDateTime(voucher.valid_until, event.timezone) : '–') },
          { title: t('Action'), end: true, cell: (voucher) => <Button kind="quiet" aria-label={t('Withdraw {code}', { code: voucher.code })} onClick={() => setWithdrawn(voucher)}>{t('Withdraw')}</Button> },
        ]}
      />
      {source && <VoucherDialog {...{ event, currency, source }} onAdded={changed} onClose={() => setSource(undefined)} />}
      {withdrawn && <WithdrawDialog event={event} voucher={withdrawn} onChange={changed} onClose={() => setWithdrawn(undefined)} />}
    </Card>
  );
}

function WithdrawDialog({ event, voucher: { code, used }, onChange, onClose }: EventTabProps & { voucher: Voucher; onClose: () => void }) {
  const body = { items: [{ code }] }; // a path cannot carry every code
  const dates = useApplyTo(event, body, (options) => call('POST', '/v1/events/{event_id}/series/vouchers/withdraw', { ...options, body }));
  async function withdraw(attempt: Attempt) {
    if (dates.several) toast(savedText(await dates.save(attempt)));
    else await call('POST', '/v1/events/{event_id}/vouchers/withdraw', { ...attempt, path: { event_id: event.event_id }, body }).then(() => toast(t('The voucher is withdrawn.')));
    onChange();
  }
  return (
    <Confirm title={t('Withdraw {code}?', { code })} confirm={dates.label(t('Withdraw voucher'))} onClose={onClose} onConfirm={withdraw}>
      <p>
        {event.series ? t('Nobody can use this code for the dates that you choose.') : t('Nobody can use this code from now on.')}{' '}
        {used > 0 && plural('{n} order keeps its discount.', '{n} orders keep their discounts.', used)}
      </p>
      {dates.fields}
    </Confirm>
  );
}
