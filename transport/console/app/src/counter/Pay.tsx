import { useEffect, useLayoutEffect, useReducer, useState } from 'preact/hooks';
import { useAction } from '../api/action';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
import { formatMoney } from '../text/format';
import { t } from '../text/t';
import { AmountField, askToDiscard, Badge, Button, Card, Notice, Problem, TextField, useEdits } from '../ui';
import { Bill } from './Bill';
import { Customer, neededAtCounter, NO_DETAILS, orderDetails } from './Customer';
import { hasCode } from './holding';
import { PaymentChoice, paymentOf, type Tender } from './payment';
import type { Ending, Sale } from './sale';
import { focusField, Key, Step } from './shortcuts';
import { StillWaiting } from './StillWaiting';

/** From this many seconds on, the countdown warns. */
const SOON = 60;

/** How often the hold is read again, in milliseconds. */
const FOLLOW_EVERY = 3000;

function endingText(ended: Ending): string {
  const texts: Record<Ending, string> = {
    expired: t('The hold has expired, so nothing was sold. Go back to hold the seats again.'),
    released: t('Somebody else has released these seats, so nothing was sold. Go back to hold them again.'),
    'event cancelled': t('The event has been cancelled, so nothing was sold.'),
  };
  return `${texts[ended]} ${t('If you have taken money, give it back.')}`;
}

function useSecondsLeft(endsAt: number): number {
  const [, tick] = useReducer<number, void>((n) => n + 1, 0);
  useEffect(() => {
    const timer = setInterval(tick, 1000);
    return () => clearInterval(timer);
  }, []);
  return Math.max(0, Math.ceil((endsAt - Date.now()) / 1000));
}

interface Props {
  event: Api['Event'];
  chart: NamedChart;
  sale: Sale;
  hold: Api['Hold'];
  endsAt: number;
  ended?: Ending;
  tenders: Tender[];
}

/** The second step: the seats are held, and the customer pays. Enter alone sells nothing, so pressing it twice in the basket does no harm. */
export function Pay({ event, chart, sale, hold, endsAt, ended, tenders }: Props) {
  const due = hold.amount?.amount ? hold.amount : undefined;
  const [tender, setTender] = useState<Tender>('cash');
  const [received, setReceived] = useState<number>();
  const [reference, setReference] = useState('');
  const [details, setDetails] = useState(NO_DETAILS);
  const [free, setFree] = useState(false);
  const [complaint, setComplaint] = useState<string>();
  const [leaving, setLeaving] = useState(false); // whether the last action is Back
  const { run, busy, error } = useAction();
  const extension = useAction();
  useEdits(true); // leaving releases the seats
  const left = useSecondsLeft(endsAt);
  useLoad(async () => ended ?? sale.follow(hold), [left === 0, Boolean(error), Boolean(extension.error), ended], { every: ended ? 0 : FOLLOW_EVERY });
  const chosen = tenders.includes(tender) ? tender : undefined;
  useLayoutEffect(() => focusField(tender === 'cash' ? 'received' : 'reference'), [tender]);

  /** Returns the field that keeps the sale from being completed, and why. */
  function missing(): [field: string, text: string] | undefined {
    if (!due && !free) return ['free', t('Confirm that these tickets are free of charge.')];
    if (due && !chosen) return ['', t('Choose how the customer pays.')];
    if (due && chosen === 'cash' && received === undefined) return ['received', t('Enter the cash that you have received.')];
    if (due && chosen === 'cash' && received! < due.amount) return ['received', t('That is {amount} too little.', { amount: formatMoney({ ...due, amount: due.amount - received! }) })];
    return neededAtCounter(event).terms_url && !details.accepted ? ['accepted_terms', t('The customer must accept the terms.')] : undefined;
  }
  const [field, lack] = missing() ?? [];

  function submit(e: Event) {
    e.preventDefault();
    if (ended) return;
    setComplaint(lack);
    if (lack) return focusField(field!);
    const method = due ? chosen! : tenders[0];
    const order = { ...orderDetails(details, event), payment: paymentOf(method, due, method === 'card' ? reference : '') };
    void run((attempt) => {
      setLeaving(false);
      return sale.pay(hold, order, due && received, attempt);
    });
  }
  function exact() {
    setTender('cash');
    setReceived(due?.amount);
    focusField('received');
  }
  function confirmFree() {
    setFree(true);
    focusField('free');
  }
  const hasTyped = [details.name, details.email, reference, ...Object.values(details.names)].some((text) => text.trim());
  const back = () => (!hasTyped || askToDiscard()) && run(() => {
    setLeaving(true);
    return sale.back();
  });
  const extend = () => extension.run(() => sale.extend(hold, event.hold_seconds));
  const keys = { C: () => setTender('cash'), K: () => setTender('card'), E: exact, F: confirmFree, D: () => focusField('buyer_name'), T: extend, Escape: back };
  const clock = `${Math.floor(left / 60)}:${String(left % 60).padStart(2, '0')}`;

  return (
    <Step keys={keys} start="[name=received], [name=free]">
      <form class="counter-columns" onSubmit={submit}>
        <div class="stack">
          <Card title={due ? t('To pay: {amount}', { amount: formatMoney(due) }) : t('Nothing to pay')}>
            {due ? <PaymentChoice value={tender} onChange={setTender} offered={tenders} keys={{ cash: 'C', card: 'K' }} /> : (
              <div class="row">
                <label class="check"><input type="checkbox" name="free" checked={free} onChange={(e) => setFree(e.currentTarget.checked)} />{t('Issue these tickets free of charge')}</label>
                <Key name="F" />
              </div>
            )}
            {due && chosen === 'cash' && (
              <div class="counter-cash">
                <AmountField label={t('Cash received')} name="received" currency={due.currency} value={received} onChange={setReceived} />
                <Button aria-keyshortcuts="E" onClick={exact}>{t('Exact amount')}<Key name="E" /></Button>
                <output>{received !== undefined && received >= due.amount && t('Change: {amount}', { amount: formatMoney({ ...due, amount: received - due.amount }) })}</output>
              </div>
            )}
            {due && chosen === 'card' && (
              <TextField
                label={t('Receipt number')} name="reference" placeholder={t('Optional')} maxLength={64} format="ascii" value={reference} onChange={setReference}
                hint={t('Charge the card on your terminal first, and complete the sale once it is approved.')}
              />
            )}
          </Card>
          <Card title={t('Customer')}><Customer {...{ event, chart, hold }} value={details} onChange={setDetails} /></Card>
        </div>
        <Card title={t('This sale')}>
          <Bill {...{ event, chart }} priced={hold} />
          {!ended && (
            <div class="card-head">
              <span role="timer"><Badge tone={left > SOON ? 'info' : 'warn'}>{t('Held for {time}', { time: clock })}</Badge></span>
              <Button kind="quiet" busy={extension.busy} aria-keyshortcuts="T" onClick={extend}>{t('More time')}<Key name="T" /></Button>
            </div>
          )}
          {lack && lack === complaint && !ended && <Notice tone="bad">{lack}</Notice>}
          {ended && !busy && <Notice tone="bad" urgent>{endingText(ended)}</Notice>}
          <StillWaiting busy={busy} text={leaving ? t('Still waiting for the server to release the seats.') : t('Still waiting for the server. This sale may yet go through. Do not enter it again, here or at another counter.')} />
          {Boolean(error) && !(ended && hasCode(error, 'hold_expired', 'event_cancelled')) && <Problem error={error} />}
          {Boolean(extension.error) && !ended && <Problem error={extension.error} />}
          <div class="row">
            <Button type="submit" kind="primary" busy={busy} disabled={Boolean(ended)} aria-keyshortcuts="Enter">{t('Complete sale')}<Key name="Enter" /></Button>
            <Button aria-keyshortcuts="Escape" onClick={back}>{t('Back')}<Key name="Esc" /></Button>
          </div>
        </Card>
      </form>
    </Step>
  );
}
