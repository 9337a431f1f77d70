// Cash or card, for sales, surcharges and payouts. Send `tillName()` with each, so that it is in the report of this desk's till.
import { Banknote, CreditCard } from 'lucide-preact';
import { call } from '../api/client';
import { useLoad, type Load } from '../api/load';
import type { Api } from '../api/types';
import { t } from '../text/t';
import { Button, Notice } from '../ui';
import { Key } from './shortcuts';

export { tillName } from './desk';

export type Tender = Api['Counter']['payment_methods'][number];

/** Loads which of cash and card the server takes. */
export function useTenders(): Load<Tender[]> {
  return useLoad(async (signal) => (await call('GET', '/v1/counter', { signal })).payment_methods, []);
}

export function tenderName(method: string): string {
  return method === 'cash' ? t('Cash') : method === 'card' ? t('Card') : method;
}

/** Returns the `payment` of a booking or a move. With an amount, the server rejects it unless exactly that is due. */
export function paymentOf(tender: Tender, amount?: Api['Money'], reference = ''): Api['PaymentRequest'] {
  return { method: tender, amount, reference: reference.trim() || undefined };
}

export function NoTenders() {
  return <Notice tone="warn">{t('This server takes neither cash nor cards at a counter. Ask its operator to turn these payment methods on.')}</Notice>;
}

interface Props {
  value: Tender;
  onChange: (tender: Tender) => void;
  /** The result of `useTenders`; by default both. */
  offered?: Tender[];
  /** The shortcuts to show. */
  keys?: Record<Tender, string>;
}

export function PaymentChoice({ value, onChange, offered = ['cash', 'card'], keys }: Props) {
  if (offered.length === 0) return <NoTenders />;
  return (
    <div class="row" role="group" aria-label={t('Payment')}>
      {offered.map((tender) => (
        <Button key={tender} icon={tender === 'cash' ? Banknote : CreditCard} aria-pressed={tender === value} aria-keyshortcuts={keys?.[tender]} onClick={() => onChange(tender)}>
          {tenderName(tender)}
          {keys && <Key name={keys[tender]} />}
        </Button>
      ))}
    </div>
  );
}
