// The fees and ticket types that the counter offers for a basket.
import { entry, Prices, type Spot } from '../../../../web/static/event/prices.js';
import type { Api } from '../api/types';
import { stateOf } from '../events/typeStates';
import type { House } from '../map/house';
import { ticketsOfType, withSeats, type Basket } from './basket';

export const counterFees = ({ fees = {} }: Api['Event']) => Object.keys(fees).filter((name) => fees[name].only !== 'online');

/** Returns a request's `waive_fees`, without fees that were removed since the clerk waived them. */
export function waivedFees(event: Api['Event'], { waived = [] }: Basket): string[] | undefined {
  const names = counterFees(event).filter((name) => waived.includes(name));
  return names.length > 0 ? names : undefined;
}

export function counterPrices(event: Api['Event'], chart: Prices['chart'], { waived = [] }: Basket): Prices {
  const fees = Object.fromEntries(Object.entries(event.fees ?? {}).filter(([name]) => !waived.includes(name)));
  return new Prices({ ...event, fees }, chart, 'counter');
}

/** Returns the type that a buyer would get for one more ticket. Staff also see reserved types, which a buyer would not. */
export function startingType(prices: Prices, spot: Spot, basket: Basket): string {
  const event = prices.event as Api['Event'];
  return prices.preselected(spot).find((type) => !entry(event.reserved_types, type) && ticketsOfType(basket, type) < (stateOf(event, type).left ?? Infinity)) ?? '';
}

/** Like `withSeats`, with the starting type for each new seat on general sale. On others, a type would replace their channel's price. */
export function withTypedSeats(prices: Prices, house: Pick<House, 'kindOf'>, basket: Basket, seatIds: string[]): Basket {
  return withSeats(basket, seatIds, (id, soFar) => {
    const seat = prices.chart.indexOf(id);
    return ['blocked', 'channel'].includes(house.kindOf(seat)) ? '' : startingType(prices, { seat }, soFar);
  });
}
