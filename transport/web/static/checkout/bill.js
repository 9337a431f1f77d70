/**
 * A price as buyers read it: apart from added tax, each place costs what its ticket will say. In a settled bill every amount is the
 * server's, and the places, `fees` and the `taxes` that are not included add up to `amount`.
 *
 * @typedef {import('../event/money.js').Money} Money
 * @typedef {{seat_id?: string, area_id?: string, ticket_type?: string}} Place
 * @typedef {{name: string, amount?: Money}} Fee
 * @typedef {{name: string, percent: number, included?: boolean, amount?: number}} Tax  `amount` is in minor units
 *
 * @typedef {object} Bill
 * @property {boolean} settled  false until the server has priced it: it then has only list prices, and the names of the other lines
 * @property {Money} [amount]  the total to pay
 * @property {(Place & {price?: Money})[]} places  with the fees per ticket, and less the discount
 * @property {Fee[]} fees  those that are not in the places
 * @property {Fee[]} included  those that are
 * @property {Tax[]} taxes
 * @property {{voucher: string, amount?: Money}[]} discounts  already deducted
 */

/** Returns the bill of a quote or a hold; null if it costs nothing. @param {Pick<import('../usher.js').Hold, "amount"|"price">} priced @returns {Bill|null} */
export function billOf({ amount, price }) {
  if (!amount?.currency) return null;
  const { places = [], fees = [], discounts = [], tax } = price ?? {};
  const charged = fees.filter((fee) => fee.amount.amount > 0);
  return {
    settled: true,
    amount,
    places: places.map(({ subtotal, ...place }) => ({ ...place, price: subtotal ?? place.price })),
    fees: charged.filter((fee) => !fee.per_ticket),
    included: charged.filter((fee) => fee.per_ticket),
    taxes: tax?.rates ?? [],
    discounts,
  };
}

/**
 * Returns the bill of places that the server has yet to price; null if they have no price. It names the lines to come, so that the
 * basket's buttons do not move when they arrive.
 *
 * @param {Place[]} places @param {import('../event/prices.js').Prices} prices @param {string} [voucher]
 * @returns {Bill|null}
 */
export function listBill(places, prices, voucher) {
  const listed = places.map((place) => ({ ...place, price: prices.ticket(prices.spotOf(place), place.ticket_type) }));
  const rules = prices.fees.filter(([name]) => name); // the fee without a name is a package's: see season/prices.js
  if (!listed.some(({ price }) => price || rules.some(([, fee]) => fee.amount))) return null;
  const feesPer = (per) => rules.filter(([, fee]) => fee.per === per);
  const taxSets = [...places.map((place) => prices.taxesOf(place.ticket_type)), ...rules.map(([, fee]) => fee.taxes ?? prices.event.taxes)];
  const taxes = taxSets.flatMap((set) => Object.entries(set ?? {}).map(([name, { percent, included }]) => ({ name, percent, included })));
  return {
    settled: false,
    places: listed,
    fees: feesPer('booking').map(([name, { amount }]) => ({ name, amount })),
    included: feesPer('ticket').map(([name]) => ({ name })),
    taxes: [...new Map(taxes.map((tax) => [JSON.stringify(tax), tax])).values()],
    discounts: voucher ? [{ voucher }] : [],
  };
}
