import { stepOf } from '../event/money.js';
import { entry, feeOn, share } from '../event/prices.js';
import { byRate, taxesOn } from '../event/tax.js';

/**
 * A price as buyers read it: apart from added tax, each place costs what its ticket will say.
 * Invariant: the places, `fees` and the `taxes` that are not included add up to `amount`.
 *
 * @typedef {import('../event/money.js').Money} Money
 * @typedef {{seat_id?: string, area_id?: string, ticket_type?: string}} Place
 *
 * @typedef {object} Bill
 * @property {Money} amount  the total to pay
 * @property {boolean} settled  false: the page's own estimate, until the server has responded
 * @property {(Place & {price?: Money})[]} places  with the fees per ticket, and less the discount
 * @property {{name: string, amount: Money}[]} fees  those that are not in the places
 * @property {Money} [included]  the sum of the fees that are
 * @property {import('../event/tax.js').Tax[]} [taxes]
 * @property {{voucher: string, amount: Money, percent?: number}[]} discounts  already deducted. `percent` is a guess, for estimates
 */

const add = (/** @type {number[]} */ numbers) => numbers.reduce((a, b) => a + b, 0);

/** Returns the bill of a quote or a hold; null if it costs nothing. @param {Pick<import('../usher.js').Hold, "amount"|"price">} priced @param {import('../usher.js').EventInfo} event @returns {Bill|null} */
export function billOf({ amount, price }, event) {
  if (!amount?.currency) return null;
  const { places = [], fees = [], discounts = [] } = price ?? {};
  const money = (n) => ({ amount: n, currency: amount.currency });
  const off = add(discounts.map((d) => d.amount.amount));
  const step = stepOf(amount.currency);
  const net = discounted(places.map((p) => p.price.amount), off, step);
  // Split a fee among the places only if the event's current rule gives the amount charged. A hold keeps its fees when a rule
  // changes.
  const on = (n, names) => add(names.map((name) => feeOn(event.fees[name], n, step)));
  const gives = (names, some) => add(net.map((n) => on(n, names))) === add(some.map((fee) => fee.amount.amount));
  let rules = Object.keys(event.fees ?? {}).filter((name) => event.fees[name].per === 'ticket');
  let perTicket = fees.filter(({ name }) => entry(event.fees, name)?.per !== 'booking');
  if (!rules.includes('') || !gives(rules, perTicket)) { // a package's rules are right only in sum: see season/prices.js
    perTicket = fees.filter((fee) => rules.includes(fee.name) && gives([fee.name], [fee]));
    rules = perTicket.map((fee) => fee.name);
  }
  const included = add(perTicket.map((fee) => fee.amount.amount));
  return {
    amount,
    settled: true,
    places: places.map((p, k) => ({ ...p, price: money(net[k] + on(net[k], rules)) })),
    fees: fees.filter((fee) => !perTicket.includes(fee) && fee.amount.amount > 0),
    included: included ? money(included) : undefined,
    taxes: price?.tax?.rates,
    discounts: discounts.map((d) => ({ ...d, percent: percentOf(d.amount.amount, add(places.map((p) => p.price.amount)), step) })),
  };
}

/** Guesses the percentage of `sum`, in steps of 0.5, that gives the discount `off`; undefined if none does, as for a fixed amount. */
function percentOf(off, sum, step) {
  const percent = sum && Math.round((200 * off) / sum) / 2;
  return percent && feeOn({ percent }, sum, step) === off ? percent : undefined;
}

/**
 * Returns what places cost by the event's settings.
 *
 * @param {Place[]} places  in the server's order, on which the rounding of a discount depends
 * @param {import('../event/prices.js').Prices} prices
 * @param {Bill['discounts']} [discounts]  of the last bill, because the page does not know a voucher's terms
 * @returns {Bill|null}
 */
export function estimate(places, prices, discounts = []) {
  const { event } = prices;
  const listed = places.map((p) => prices.listed(p));
  const rules = prices.fees.sort(([a], [b]) => (a < b ? -1 : 1));
  const currency = [...listed, ...rules.map(([, fee]) => fee.amount)].find(Boolean)?.currency;
  if (!currency || places.length === 0) return null;
  const money = (n) => ({ amount: n, currency });
  const gross = listed.map((price) => price?.amount ?? 0);
  const [last] = discounts;
  const step = stepOf(currency);
  const off = Math.min(last?.percent ? feeOn({ percent: last.percent }, add(gross), step) : last?.amount.amount ?? 0, add(gross));
  const net = discounted(gross, off, step);
  const charged = net.flatMap((n, k) => taxesOn(n, prices.taxesOf(places[k].ticket_type), step));
  const fees = rules.map(([name, fee]) => {
    const each = (fee.per === 'ticket' ? net : [add(net)]).map((n) => feeOn(fee, n, step));
    charged.push(...each.flatMap((n) => taxesOn(n, fee.taxes ?? event.taxes, step)));
    return { name, amount: money(add(each)) };
  });
  const total = add([...net, ...fees.map((fee) => fee.amount.amount), ...charged.map((tax) => (tax.included ? 0 : tax.amount))]);
  const price = { places: places.map((p, k) => ({ ...p, price: money(gross[k]) })), fees, discounts: discounts.map((d) => ({ ...d, amount: money(off) })) };
  return { ...billOf({ amount: money(total), price }, event), taxes: byRate(charged), settled: false };
}

/** Returns the bill of a booking. @param {import('../usher.js').Booking} booking @param {Bill|null} paid  the bill of the last hold, which names the fees and the voucher @returns {Bill|null} */
export function billOfBooking({ amount, tickets, refunded, package: season }, paid) {
  if (!amount) return null;
  const same = paid?.amount.amount === amount.amount && !refunded;
  const places = season ? paid?.places ?? [] : tickets ?? (same ? paid.places : []); // a package has a line for each seat, not for each ticket
  const addsUp = same && add([...places.map((p) => p.price?.amount ?? 0), ...paid.fees.map((fee) => fee.amount.amount)]) === amount.amount;
  return { fees: [], discounts: [], ...(addsUp && paid), amount, settled: true, places };
}

/** Spreads a discount over prices in proportion, as `spread` in engine/pricing/price.go does. @param {number[]} prices @param {number} off @param {number} step */
function discounted(prices, off, step) {
  const unit = [off, ...prices].some((n) => n % step) ? 1 : step;
  const sum = add(prices);
  let before = 0;
  let taken = 0;
  return prices.map((price) => {
    const from = taken;
    before += price;
    taken = off && share(before, off, sum * unit) * unit;
    return price - (taken - from);
  });
}
