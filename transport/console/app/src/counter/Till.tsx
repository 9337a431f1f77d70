// The Till screen: one seller's sales and payouts since the till was last counted and closed, and its earlier closings.
import { Download, Lock, Wallet } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { call, saveAs, send } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { formatDateTime, formatMoney, formatNumber, localTimeOf } from '../text/format';
import { t } from '../text/t';
import { includesTax } from '../text/tax';
import { ActionButton, Button, Card, Dialog, Empty, Form, Loaded, Page, Stat, TextField } from '../ui';
import { CloseTill } from './CloseTill';
import { ClosingDialog, Closings } from './Closings';
import { sharedTill, tillName } from './desk';
import { Movements } from './Movements';
import { tenderName } from './payment';
import './till.css';

/** How often the report is read again, in milliseconds. A shared till changes by itself. */
const POLL_EVERY = 15_000;

const midnight = () => `${localTimeOf(Date.now()).slice(0, 10)}T00:00`;

/** Reads the report since the last closing. For a till that has never been closed, it starts at `since`, a local time. */
async function readTill(seller: string, since: string, signal?: AbortSignal) {
  const query = { seller, limit: 100 };
  const { items: closings } = await call('GET', '/v1/till/closings', { query, signal });
  const from = closings.length === 0 && since ? new Date(since).toISOString() : undefined;
  const read = (from?: string) => call('GET', '/v1/till/report', { query: { ...query, from }, signal });
  const report = await read(from);
  // `closings` omits those made by users with access to more venues. If `closed_until` reveals one, read again from its end.
  return { report: from && report.closed_until ? await read() : report, closings };
}

function ChangeTill({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState(sharedTill.value);
  async function save() {
    sharedTill.set(name.trim());
    onClose();
  }
  return (
    <Dialog title={t('Change till')} onClose={onClose}>
      <Form submit={t('Use this till')} onSubmit={save}>
        <TextField label={t('Shared till')} hint={t('Everybody who uses this browser then sells into it. Leave it empty for a till in your own name.')} maxLength={64} maxBytes={128} value={name} onChange={setName} />
      </Form>
    </Dialog>
  );
}

function Sums({ items }: { items: Api['TillItem'][] }) {
  return (
    <dl class="stats till-sums">
      {items.map(({ method, currency, net, paid, paid_out, tax }) => {
        const money = (amount: number) => formatMoney({ amount, currency });
        return <Stat key={method + currency} label={tenderName(method)} value={money(net)} note={<>{t('{paid} taken, {out} paid out', { paid: money(paid), out: money(paid_out) })}<div>{includesTax(tax, currency)}</div></>} />;
      })}
      <Stat label={t('Tickets sold')} value={formatNumber(items.reduce((sum, { tickets }) => sum + tickets, 0))} />
    </dl>
  );
}

export function Till() {
  const seller = tillName();
  const [since, setSince] = useState(midnight);
  const [changing, setChanging] = useState(false);
  const [counting, setCounting] = useState(false);
  const [shown, setShown] = useState<Api['TillClosing']>();
  const load = useLoad((signal) => readTill(seller, since, signal), [seller, since], { every: POLL_EVERY });
  const [closedBefore, setClosedBefore] = useState<boolean>();
  const wasClosed = load.value && Boolean(load.value.report.closed_until ?? load.value.closings.length);
  if (load.value && closedBefore !== wasClosed) setClosedBefore(wasClosed);

  async function download({ from, to }: Api['TillReport']) {
    await saveAs(await send('GET', '/v1/till/report', { query: { seller, from, to, format: 'csv', entries: true, readable: true } }), 'till.csv');
  }
  function closed(closing: Api['TillClosing']) {
    setCounting(false);
    setShown(closing);
    load.reload();
  }
  const actions = (
    <>
      <Button onClick={() => setChanging(true)}>{t('Change till')}</Button>
      <Button kind="primary" icon={Lock} onClick={() => setCounting(true)}>{t('Close the till')}</Button>
    </>
  );
  const from = load.value?.report.from;
  return (
    <Page title={t('Till')} actions={actions} subtitle={<><strong class="till-name">{seller}</strong>{closedBefore && from && <span>{t('since its closing on {time}', { time: formatDateTime(from) })}</span>}</>}>
      {closedBefore === false && (
        <div class="till-since"><TextField type="datetime-local" label={t('Since')} hint={t('This till has never been closed.')} max={localTimeOf(Date.now())} value={since} onChange={setSince} /></div>
      )}
      <Loaded load={load}>
        {({ report, closings }) => (
          <>
            {report.items.length > 0 && <Sums items={report.items} />}
            <Card title={t('Sales and payouts')} actions={report.entry_count > 0 && <ActionButton icon={Download} action={() => download(report)}>{t('Download CSV')}</ActionButton>}>
              {report.entry_count > 0 ? <Movements report={report} /> : <Empty icon={Wallet} title={t('No sales or payouts yet')}><p>{t('Open an event, and sell tickets on its Counter tab.')}</p></Empty>}
            </Card>
            {closings.length > 0 && <Closings closings={closings} onShow={setShown} />}
          </>
        )}
      </Loaded>
      {changing && <ChangeTill onClose={() => setChanging(false)} />}
      {counting && <CloseTill read={async (signal) => (await readTill(seller, since, signal)).report} onClose={() => setCounting(false)} onClosed={closed} />}
      {shown && <ClosingDialog closing={shown} onClose={() => setShown(undefined)} />}
    </Page>
  );
}
