// Fields that several forms about an event have.
import type { Api } from '../api/types';
import { formatMoney } from '../text/format';
import { t } from '../text/t';
import { AmountField, NumberField, SelectField, TextField } from '../ui';
import type { Editing } from './editable';

const optionsOf = (names: string[], label = (name: string) => name) => [...new Set(names)].sort().map((name): [string, string] => [name, label(name)]);

interface Choice {
  value: string;
  onChange: (value: string) => void;
}

const CURRENCY = 'usher-console-currency';

/** The currency that this browser has chosen last. */
export const usualCurrency = () => localStorage.getItem(CURRENCY) ?? 'EUR';

export function CurrencyField({ value, onChange }: Choice) {
  function chosen(currency: string) {
    localStorage.setItem(CURRENCY, currency);
    onChange(currency);
  }
  return <SelectField label={t('Currency')} value={value} onChange={chosen} options={optionsOf([value, ...Intl.supportedValuesOf('currency')])} />;
}

export function TimeZoneField({ value, onChange }: Choice) {
  const options = optionsOf([value, 'UTC', ...Intl.supportedValuesOf('timeZone')], (zone) => zone.replaceAll('_', ' '));
  return <SelectField label={t('Time zone')} name="timezone" hint={t('The venue’s.')} {...{ value, onChange, options }} />;
}

interface MoneyProps {
  label: string;
  hideLabel?: boolean;
  name?: string;
  placeholder?: string;
  required?: boolean;
  currency: string;
  value: Api['Money'] | undefined;
  onChange: (value: Api['Money'] | undefined) => void;
}

export function MoneyField({ value, onChange, ...field }: MoneyProps) {
  return <AmountField {...field} value={value?.amount} onChange={(amount) => onChange(amount === undefined ? undefined : { amount, currency: field.currency })} />;
}

/** A percentage or an amount, as a fee and a voucher have one of. */
export interface Share {
  kind: 'percent' | 'amount';
  percent?: number;
  amount?: Api['Money'];
}

export const shareBody = ({ kind, percent, amount }: Share) => (kind === 'percent' ? { percent, amount: undefined } : { percent: undefined, amount });

export const shareText = ({ percent = 0, amount }: Omit<Share, 'kind'>) => (amount ? formatMoney(amount) : (percent / 100).toLocaleString(undefined, { style: 'percent', maximumFractionDigits: 2 }));

export function ShareFields({ label, currency, value, onChange }: { label: string; currency: string; value: Share; onChange: (value: Share) => void }) {
  return (
    <div class="fields">
      <SelectField label={label} value={value.kind} onChange={(kind) => onChange({ ...value, kind })} options={[['amount', t('A fixed amount')], ['percent', t('A percentage')]]} />
      {value.kind === 'percent'
        ? <NumberField label={t('Percent')} required min={0.01} max={100} step={0.01} value={value.percent} onChange={(percent) => onChange({ ...value, percent })} />
        : <MoneyField label={t('Amount')} required currency={currency} value={value.amount} onChange={(amount) => onChange({ ...value, amount })} />}
    </div>
  );
}

export function DateFields({ value, set }: Editing) {
  return (
    <div class="fields">
      <TextField label={t('Date')} name="event_date" type="date" required value={value.event_date ?? ''} onChange={(event_date) => set({ event_date })} />
      <TextField label={t('Time')} name="show_time" type="time" value={value.show_time ?? ''} onChange={(time) => set({ show_time: time || undefined })} />
    </div>
  );
}

export function SpaceField({ value, set }: Editing) {
  const hint = t('Only if the venue has several events at the same time, such as screen-2.');
  return <TextField label={t('Screen, room or vehicle')} name="space" format="id" maxLength={64} hint={hint} value={value.space ?? ''} onChange={(space) => set({ space: space || undefined })} />;
}

export function SaleBeginsField({ value, set }: Editing) {
  return <TextField label={t('Sale begins')} name="onsale_at" type="datetime-local" hint={t('Empty: at once.')} value={value.onsale_at ?? ''} onChange={(at) => set({ onsale_at: at || undefined })} />;
}

export function SaleEndsField({ value, set, hint = t('Empty: at the end of the event’s day.') }: Editing & { hint?: string }) {
  return <TextField label={t('Sale ends')} name="offsale_at" type="datetime-local" hint={hint} value={value.offsale_at ?? ''} onChange={(at) => set({ offsale_at: at || undefined, ...(at && { offsale_before_seconds: undefined }) })} />;
}

/** The end of the sale as a time or as a distance from the start. Filling in one of them empties the other. */
export function SaleEndFields({ value, set }: Editing) {
  const seconds = value.offsale_before_seconds;
  const setMinutes = (minutes?: number) => set(minutes === undefined ? { offsale_before_seconds: undefined } : { offsale_before_seconds: Math.round(minutes * 60), offsale_at: undefined });
  return (
    <>
      <SaleEndsField {...{ value, set }} hint={seconds === undefined ? undefined : t('It moves with the start.')} />
      <NumberField
        label={t('Or minutes before the start')} name="offsale_before_seconds" hint={t('A negative number is after the start.')} min={-10_080} max={525_600} step="any"
        value={seconds === undefined ? undefined : Math.round(seconds / 0.6) / 100} onChange={setMinutes}
      />
    </>
  );
}

type ResalePolicy = NonNullable<Api['Event']['resale']>;

export const resaleLabels = (): Record<ResalePolicy, string> => ({ always: t('Always'), when_sold_out: t('Only when sold out'), off: t('Off') });

export function ResaleField({ value: { resale = 'always' }, set }: Editing) {
  const hints = {
    always: t('Buyers can give tickets back, and are refunded when somebody else buys them, even while your own seats are unsold.'),
    when_sold_out: t('Buyers can give tickets back while all your own places are sold, blocked or in channels. Tickets that are listed already stay on sale.'),
    off: t('Tickets cannot be given back. Those that are listed already stay on sale.'),
  };
  return (
    <SelectField
      label={t('Resale')} name="resale" hint={hints[resale]} options={Object.entries(resaleLabels()) as [ResalePolicy, string][]}
      value={resale} onChange={(policy) => set({ resale: policy === 'always' ? undefined : policy })}
    />
  );
}

export function LimitFields({ value: { limits, guest_checkout }, set }: Editing) {
  const field = (key: Exclude<keyof Api['Limits'], 'per_product'>, label: string) => (
    <NumberField label={label} name={`limits.${key}`} min={1} max={1000} placeholder={t('No limit')} value={limits[key]} onChange={(n) => set({ limits: { ...limits, [key]: n } })} />
  );
  return (
    <>
      <div class="fields events-narrow">
        {field('per_holder', t('Most per buyer'))}
        {field('max_per_claim', t('Most per order'))}
        {field('min_per_claim', t('Fewest per order'))}
      </div>
      {guest_checkout && (
        <NumberField
          label={t('Share per network, in percent')} name="limits.network_percent" min={1} max={100} placeholder="5"
          hint={t('How much of the unpaid places, the line and the waiting list the guests at one IP address can have. 100 means no limit.')}
          value={limits.network_percent} onChange={(network_percent) => set({ limits: { ...limits, network_percent } })}
        />
      )}
    </>
  );
}
