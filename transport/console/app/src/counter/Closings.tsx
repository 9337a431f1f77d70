// Shows and prints the closings of a till. A closing records the money that was expected and counted at the end of a shift.
import { Download, Printer } from 'lucide-preact';
import { saveAs, send } from '../api/client';
import type { Api } from '../api/types';
import { formatDateTime, formatMoney } from '../text/format';
import { t } from '../text/t';
import { fullRateName } from '../text/tax';
import { ActionButton, Badge, Button, Card, Dialog, Facts, Table } from '../ui';
import { tenderName } from './payment';
import { PaperField, printOnly } from './sheet';

type Closing = Api['TillClosing'];

export function spanText({ from, to }: { from?: string; to: string }): string {
  return from ? t('From {from} to {to}', { from: formatDateTime(from), to: formatDateTime(to) }) : t('Until {to}', { to: formatDateTime(to) });
}

function differenceText({ amount, currency }: Api['Money']): string {
  const size = formatMoney({ amount: Math.abs(amount), currency });
  return amount === 0 ? t('No difference') : amount > 0 ? t('{amount} over', { amount: size }) : t('{amount} short', { amount: size });
}

export function Difference(money: Api['Money']) {
  return <Badge tone={money.amount === 0 ? 'good' : 'warn'}>{differenceText(money)}</Badge>;
}

function Tax({ item: { method, currency, tax } }: { item: Api['TillBalance'] }) {
  if (!tax) return null;
  const money = (amount: number) => formatMoney({ amount, currency });
  const rates = (tax.rates ?? []).map((rate): [string, string] => [fullRateName(rate), t('{tax} on {base}', { tax: money(rate.amount), base: money(rate.base) })]);
  return (
    <section class="till-balance">
      <h3>{t('{method}: tax', { method: tenderName(method) })}</h3>
      <Facts items={[...rates, [t('No tax'), tax.untaxed && money(tax.untaxed)], [t('Before tax'), money(tax.net)], [t('Tax'), money(tax.amount)]]} />
    </section>
  );
}

/** A closing, for the screen and for paper. */
function Record({ closing }: { closing: Closing }) {
  return (
    <>
      <Facts items={[[t('Till'), closing.seller], [t('From'), closing.from && formatDateTime(closing.from)], [t('To'), formatDateTime(closing.to)], [t('Closed by'), closing.closed_by], [t('Reason'), closing.reason]]} />
      {closing.items.map((item) => {
        const money = (amount: number) => formatMoney({ amount, currency: item.currency });
        const lines: [string, string][] = [
          [t('Opening float'), item.method === 'cash' ? money(item.float) : ''], [t('Taken'), money(item.paid)], [t('Paid out'), money(item.paid_out)],
          [t('Expected'), money(item.expected)], [t('Counted'), money(item.counted)], [t('Difference'), differenceText({ amount: item.difference, currency: item.currency })],
        ];
        return <section key={item.method + item.currency} class="till-balance"><h3>{tenderName(item.method)}</h3><Facts items={lines} /></section>;
      })}
      {closing.items.map((item) => <Tax key={item.method + item.currency} item={item} />)}
      {closing.tax_omitted && <p>{t('This closing has too many tax rates to list them.')}</p>}
    </>
  );
}

export function ClosingDialog({ closing, onClose }: { closing: Closing; onClose: () => void }) {
  const { seller, to } = closing;
  const download = async () => saveAs(await send('GET', '/v1/till/closings', { query: { seller, until: to, limit: 1, format: 'csv', readable: true } }), 'closing.csv');
  const print = () => printOnly(<div class="print-closing"><h2>{t('Closing report')}</h2><Record closing={closing} /><p class="print-signature">{t('Signature')}</p></div>);
  return (
    <Dialog title={t('Closing report')} onClose={onClose}>
      <Record closing={closing} />
      <div class="toolbar">
        <Button kind="primary" icon={Printer} onClick={print}>{t('Print')}</Button>
        <ActionButton icon={Download} action={download}>{t('Download CSV')}</ActionButton>
        <div class="counter-paper"><PaperField /></div>
      </div>
    </Dialog>
  );
}

export function Closings({ closings, onShow }: { closings: Closing[]; onShow: (closing: Closing) => void }) {
  const counted = ({ items }: Closing, method: string) => items.filter((item) => item.method === method).map(({ counted: amount, currency }) => formatMoney({ amount, currency })).join(', ');
  function differences({ items }: Closing) {
    const off = items.filter(({ difference }) => difference !== 0);
    return off.length === 0 ? <Badge tone="good">{t('No difference')}</Badge> : off.map(({ method, difference, currency }) => <Difference key={method + currency} amount={difference} currency={currency} />);
  }
  return (
    <Card title={t('Closings')}>
      <Table
        label={t('Earlier closings')} rows={closings} rowKey={(one) => one.to}
        columns={[
          { title: t('Time'), cell: (one) => formatDateTime(one.to) },
          { title: t('Closed by'), minor: true, cell: (one) => one.closed_by },
          { title: t('Counted cash'), end: true, minor: true, cell: (one) => counted(one, 'cash') },
          { title: t('Card'), end: true, minor: true, cell: (one) => counted(one, 'card') },
          { title: t('Difference'), cell: differences },
          { title: t('Report'), end: true, cell: (one) => <Button aria-label={t('Show the closing of {time}', { time: formatDateTime(one.to) })} onClick={() => onShow(one)}>{t('Show')}</Button> },
        ]}
      />
    </Card>
  );
}
