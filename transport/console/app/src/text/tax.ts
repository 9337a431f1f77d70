// Taxes in words.
import type { Api } from '../api/types';
import { formatMoney } from './format';
import { t } from './t';

export type Taxes = NonNullable<Api['Event']['taxes']>;
export type Breakdown = Api['TaxBreakdown'];
export type TaxItem = Api['TaxItem'];

/** Reads a percentage as people type it: 7, 7 %, 8.875 or 8,875. No rate reaches 1,000, so a comma is always a decimal mark. */
export function parseRate(text: string): number | undefined {
  const digits = /^(\d+[.,]?|\d*[.,]\d{1,4}0*)\s*%?$/.exec(text.normalize('NFKC').trim())?.[1];
  const percent = Number(digits?.replace(',', '.'));
  return percent <= 100 ? percent : undefined;
}

export const formatRate = (percent: number) => (percent / 100).toLocaleString(undefined, { style: 'percent', maximumFractionDigits: 4 });

/** Returns "VAT 7%". */
export const rateName = ({ name, percent }: Pick<TaxItem, 'name' | 'percent'>) => `${name} ${formatRate(percent)}`;

/** Returns "VAT 7% included". */
export const fullRateName = (rate: Taxes[string] & { name: string }) => (rate.included ? t('{tax} included', { tax: rateName(rate) }) : t('{tax} added', { tax: rateName(rate) }));

/** Describes the taxes of an event, a fee or a ticket type. */
export const taxesText = (taxes: Taxes) => Object.entries(taxes).map(([name, rate]) => fullRateName({ name, ...rate })).join(', ') || t('No tax');

/** Returns "VAT 7%: 4.92 EUR · VAT 19%: 1.04 EUR"; '' without taxes. */
export function taxAmounts(tax: Breakdown | undefined, currency = '', sign = 1): string {
  return (tax?.rates ?? []).map((rate) => `${rateName(rate)}: ${formatMoney({ amount: sign * rate.amount || 0, currency })}`).join(' · '); // never -0
}

/** Says which taxes are part of an amount; '' if none are. */
export const includesTax = (tax: Breakdown | undefined, currency?: string) => (tax?.rates?.length ? t('Includes {taxes}', { taxes: taxAmounts(tax, currency) }) : '');
