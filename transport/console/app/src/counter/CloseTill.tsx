// The dialog that closes a till: the clerk counts the money, which is compared with the sales and payouts since the last closing.
// The float is the cash that was in the drawer at the start.
import { useEffect, useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { formatMoney } from '../text/format';
import { t } from '../text/t';
import { AmountField, Dialog, Form, Loaded, Notice, TextField } from '../ui';
import { Difference, spanText } from './Closings';
import { hasCode } from './holding';
import { tenderName, type Tender } from './payment';

interface Line {
  method: Tender;
  currency: string;
  net: number;
  float?: number;
  counted?: number;
}

/** Returns what is to be counted. A drawer that had a float at the last closing has it still, even if it has taken nothing since. */
function linesOf({ items, last_closing }: Api['TillReport']): Line[] {
  const drawers = last_closing?.items.filter(({ method, float }) => method === 'cash' && float > 0) ?? [];
  const currencies = new Set([...items, ...drawers].map(({ currency }) => currency));
  return [...currencies].flatMap((currency): Line[] => {
    const [cash, card] = ['cash', 'card'].map((method) => items.find((item) => item.method === method && item.currency === currency));
    const drawer: Line = { method: 'cash', currency, net: cash?.net ?? 0, float: drawers.find((one) => one.currency === currency)?.float };
    return card ? [drawer, { method: 'card', currency, net: card.net }] : [drawer];
  });
}

const expected = ({ net, float = 0 }: Line) => float + net;

function Count({ line, onChange }: { line: Line; onChange: (line: Line) => void }) {
  const { method, currency, counted } = line;
  const setCounted = (amount?: number) => onChange({ ...line, counted: amount });
  return (
    <fieldset>
      <legend>{tenderName(method)}</legend>
      <div class="fields">
        {method === 'cash' && <AmountField label={t('Opening float')} hint={t('What was in the drawer at the start.')} placeholder="0" currency={currency} value={line.float} onChange={(float) => onChange({ ...line, float })} />}
        {method === 'cash'
          ? <AmountField required label={t('Counted cash')} hint={t('All that is in it now, with the float.')} currency={currency} value={counted} onChange={setCounted} />
          : <AmountField label={t('Terminal total')} hint={t('Leave it empty if the terminal agrees.')} currency={currency} value={counted} onChange={setCounted} />}
      </div>
      <p class="till-verdict">
        <span>{t('Expected: {amount}', { amount: formatMoney({ amount: expected(line), currency }) })}</span>
        <output>{counted !== undefined && <Difference amount={counted - expected(line)} currency={currency} />}</output>
      </p>
    </fieldset>
  );
}

function Counts({ report, onClosed, onOutdated }: { report: Api['TillReport']; onClosed: (closing: Api['TillClosing']) => void; onOutdated: () => void }) {
  const [lines, setLines] = useState(() => linesOf(report));
  const [reason, setReason] = useState('');
  const differs = lines.some((line) => line.counted !== undefined && line.counted !== expected(line));
  useEffect(() => document.querySelector<HTMLElement>('dialog[open] input')?.focus(), []); // the dialog was opened before it had fields

  async function close(attempt: Attempt) {
    const { seller, from, to } = report;
    const counts = lines.map((line) => ({ method: line.method, currency: line.currency, float: line.float, counted: line.counted ?? expected(line) }));
    try {
      onClosed(await call('POST', '/v1/till/closings', { ...attempt, body: { seller, from, to, counts }, reason: reason.trim() }));
    } catch (error) {
      if (!hasCode(error, 'till_closed')) throw error;
      onOutdated();
    }
  }
  return (
    <Form submit={t('Close the till')} onSubmit={close}>
      <p>{spanText(report)}. {t('Later sales belong to the next closing. A closing cannot be undone.')}</p>
      {lines.length === 0 && <p class="muted">{t('No money has moved, so there is nothing to count.')}</p>}
      {lines.map((line, i) => <Count key={i} line={line} onChange={(changed) => setLines(lines.map((one) => (one === line ? changed : one)))} />)}
      <TextField label={t('Reason')} name="reason" hint={t('Needed for a difference. It is recorded in the audit log.')} required={differs} format="filled" maxLength={200} value={reason} onChange={setReason} />
    </Form>
  );
}

interface Props {
  read: (signal: AbortSignal) => Promise<Api['TillReport']>;
  onClose: () => void;
  onClosed: (closing: Api['TillClosing']) => void;
}

/** Reads the till once more, and closes exactly the span that the person has counted against. */
export function CloseTill({ read, onClose, onClosed }: Props) {
  const [round, setRound] = useState(0);
  return (
    <Dialog title={t('Close the till')} onClose={onClose}>
      {round > 0 && <Notice tone="bad">{t('Somebody else has closed this till meanwhile, so your count was not recorded. This is what has come in since.')}</Notice>}
      <Loaded load={useLoad(read, [round])}>{(report) => <Counts key={report.to} report={report} onClosed={onClosed} onOutdated={() => setRound(round + 1)} />}</Loaded>
    </Dialog>
  );
}
