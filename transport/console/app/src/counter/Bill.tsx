import { entry } from '../../../../web/static/event/prices.js';
import type { Api } from '../api/types';
import type { NamedChart } from '../map/seats';
import { formatMoney } from '../text/format';
import { plural, t } from '../text/t';
import { ownTypeName, placeName } from './names';

type Priced = Pick<Api['Quote'], 'seat_ids' | 'areas' | 'amount' | 'price'>;
type Place = { seat_id?: string; area_id?: string; ticket_type?: string; price?: Api['Money'] };

/** Returns one entry for each seat and standing place, also of an event without prices. */
export function placesIn({ seat_ids, areas = [], price }: Priced): Place[] {
  return price?.places ?? [...seat_ids.map((seat_id) => ({ seat_id })), ...areas.flatMap(({ area_id, quantity }) => Array<Place>(quantity).fill({ area_id }))];
}

/** The server's price of a quote or a hold, line by line. */
export function Bill({ event, chart, priced }: { event: Api['Event']; chart: NamedChart; priced: Priced }) {
  const places = placesIn(priced);
  const { fees = [], discounts = [] } = priced.price ?? {};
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
        {fees.map(({ name, amount }) => <tr key={name}><th scope="row">{entry(event.fees, name)?.display_name || name}</th><td>{formatMoney(amount)}</td></tr>)}
      </tbody>
      <tfoot>
        <tr><th scope="row">{plural('Total for {n} ticket', 'Total for {n} tickets', places.length)}</th><td>{priced.amount ? formatMoney(priced.amount) : t('Free')}</td></tr>
      </tfoot>
    </table>
  );
}
