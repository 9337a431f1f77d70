import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
import { formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { rateName, type TaxItem } from '../text/tax';
import { feeName, ownTypeName, placeName } from './names';

type Priced = Pick<Api['Quote'], 'seat_ids' | 'areas' | 'amount' | 'price'>;
type Place = { seat_id?: string; area_id?: string; ticket_type?: string; price?: Api['Money'] };

/** Returns one entry for each seat and standing place, also of an event without prices. */
export function placesIn({ seat_ids, areas = [], price }: Priced): Place[] {
  return price?.places ?? [...seat_ids.map((seat_id) => ({ seat_id })), ...areas.flatMap(({ area_id, quantity }) => Array<Place>(quantity).fill({ area_id }))];
}

/** The server's price of a quote or a hold, line by line. */
export function Bill({ event, chart, priced }: { event: Api['Event']; chart: NamedChart; priced: Priced }) {
  const places = placesIn(priced);
  const { fees = [], discounts = [], tax } = priced.price ?? {};
  const { rates = [] } = tax ?? {};
  const currency = priced.amount?.currency ?? '';
  return (
    <table class="counter-bill" aria-label={t('Price')}>
      <tbody>
        {places.map((place, i) => (
          <tr key={i}>
            <th scope="row">{placeName(chart, place)} <span class="muted">{ownTypeName(event, place.ticket_type)}</span></th>
            <td>{place.price && formatMoney(place.price)}</td>
          </tr>
        ))}
        {discounts.map(({ voucher, amount }) => <tr key={voucher}><th scope="row">{t('Voucher {code}', { code: voucher })}</th><td>{formatMoney({ ...amount, amount: -amount.amount })}</td></tr>)}
        {fees.map(({ name, amount, waived }) => <tr key={name}><th scope="row">{feeName(event, name)}</th><td>{waived ? t('Waived') : formatMoney(amount)}</td></tr>)}
        {rates.filter((rate) => !rate.included).map((rate) => <tr key={rateName(rate)}><th scope="row">{rateName(rate)}</th><td>{formatMoney({ amount: rate.amount, currency })}</td></tr>)}
      </tbody>
      <Total count={places.length} amount={priced.amount} rates={rates.filter((rate) => rate.included)} />
    </table>
  );
}

/** The foot of a bill. `rates` are the taxes that the lines above it include. */
function Total({ count, amount, rates = [] }: { count: number; amount?: Api['Money']; rates?: TaxItem[] }) {
  return (
    <tfoot>
      <tr><th scope="row">{plural('Total for {n} ticket', 'Total for {n} tickets', count)}</th><td>{amount ? formatMoney(amount) : t('Free')}</td></tr>
      {amount && rates.map((rate, i) => <tr key={i} class="muted"><th scope="row">{t('Includes {taxes}', { taxes: rateName(rate) })}</th><td>{formatMoney({ ...amount, amount: rate.amount })}</td></tr>)}
    </tfoot>
  );
}
