// Whether and when ticket types are on sale.
import type { Api } from '../api/types';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import type { TypeInfo } from './editable';
import { entry } from './patch';

/** A type without dates or a cap is always on sale. */
export const stateOf = (event: Api['Event'], type: string) => entry(event.ticket_type_states, type) ?? { status: 'on_sale' as const, left: undefined };

export const isOnSale = (event: Api['Event'], type: string) => stateOf(event, type).status === 'on_sale';

export const statusText = (event: Api['Event'], type: string) => ({ upcoming: t('Not yet on sale'), on_sale: t('On sale'), sold_out: t('Sold out'), ended: t('Ended') })[stateOf(event, type).status];

/** Describes a type's dates, which must be local times; '' if it has none. */
export function periodText(info: TypeInfo = {}): string {
  const [from, to] = [info.from, info.until].map((time) => time && formatDateTime(`${time}Z`, 'UTC'));
  return from && to ? t('From {from} to {to}', { from, to }) : from ? t('From {from}', { from }) : to ? t('Until {to}', { to }) : '';
}
