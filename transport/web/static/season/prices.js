import { stepOf } from '../event/money.js';
import { entry, feeOn } from '../event/prices.js';

/**
 * Returns the settings with which a package's next night has the package's prices, so that the map and the basket need know no others.
 *
 * Each night charges its own fees per ticket, and rounds them. The page knows only this night's, and takes them for all. A fee without a
 * name makes up the difference to the server's first prices.
 *
 * @param {import('../usher.js').EventInfo} event @param {import('../usher.js').Package} offered @returns {Partial<import('../usher.js').EventInfo>}
 */
export function pricesOf(event, { nights, offers, ticket_types: own = {} }) {
  const listOf = (some) => Object.fromEntries(some.map(({ category, price }) => [category, price]));
  // The page follows the states of this night's types by itself. It leaves out a type that only a later night does not sell.
  const offLater = (/** @type {typeof offers[0]} */ { ticket_type, ticket_type_status }) => ticket_type_status && (entry(event.ticket_type_states, ticket_type)?.status ?? 'on_sale') === 'on_sale';
  const types = [...new Set(offers.map((offer) => (offLater(offer) ? '' : offer.ticket_type)).filter(Boolean))];
  const needed = Object.values(event.ticket_rules ?? {}).flatMap((rule) => rule.needs ?? []);
  // A concession that the package lacks would be offered at the full price.
  const isOffered = (type) => Object.hasOwn(own, type) || needed.includes(type) || Object.keys(event.ticket_types?.[type] ?? {}).length === 0;
  const fees = Object.fromEntries(Object.entries(event.fees ?? {}).filter(([, fee]) => fee.only !== 'counter').map(([name, fee]) =>
    [name, fee.per === 'ticket' && fee.amount ? { ...fee, amount: { ...fee.amount, amount: fee.amount.amount * nights.length } } : fee]));
  const byPrice = Object.fromEntries(offers.map(({ price: { amount, currency }, first_price }) =>
    [amount, Object.values(fees).reduce((rest, fee) => rest - feeOn(fee, amount, stepOf(currency)), first_price.amount - amount)]));
  const difference = { per: /** @type {const} */ ('ticket'), byPrice };
  return {
    prices: listOf(offers.filter((offer) => !offer.ticket_type)),
    ticket_types: Object.fromEntries(types.filter(isOffered).map((type) => [type, listOf(offers.filter((offer) => offer.ticket_type === type && own[type]?.[offer.category]))])),
    seat_prices: undefined,
    fees: { ...fees, '': difference },
  };
}
