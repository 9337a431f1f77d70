import { round, share } from './prices.js';

/** @typedef {{name: string, percent: number, included: boolean, amount: number}} Tax  `amount` is in minor units */

/** 100 %, in units of a rate's fourth decimal. */
const WHOLE = 100_0000;

/** @param {Omit<Tax, "amount">} a @param {Omit<Tax, "amount">} b */
const compare = (a, b) => (a.name === b.name ? a.percent - b.percent || Number(b.included) - Number(a.included) : a.name < b.name ? -1 : 1);

/** Returns the taxes on one ticket or one fee, as `Charge` in engine/tax does. @param {number} price @param {import('../usher.js').EventInfo['taxes']} taxes @param {number} step @returns {Tax[]} */
export function taxesOn(price, taxes, step) {
  const rates = Object.entries((price && taxes) || {}).map(([name, { percent, included = false }]) => ({ name, percent, included })).sort(compare);
  const units = ({ percent }) => Math.round(percent * 1_0000);
  let unitsLeft = rates.reduce((n, rate) => n + (rate.included ? units(rate) : 0), 0);
  const roundsTax = Object.values(taxes ?? {}).some((rate) => rate.included && rate.round_tax);
  const whole = (WHOLE + unitsLeft) * step;
  const half = Math.floor((roundsTax ? whole - 1 : whole) / 2);
  const net = unitsLeft ? Math.min(step * share(price, WHOLE, whole, half), price) : price;
  let left = price - net;
  return rates.map((rate) => {
    if (!rate.included) return { ...rate, amount: round(net, units(rate), WHOLE, step) };
    const amount = units(rate) < unitsLeft ? Math.min(round(left, units(rate), unitsLeft, step), left) : left;
    left -= amount;
    unitsLeft -= units(rate);
    return { ...rate, amount };
  });
}

/** Returns one sum for each rate, in the server's order. @param {Tax[]} taxes @returns {Tax[]} */
export function byRate(taxes) {
  const sums = [];
  for (const tax of [...taxes].sort(compare)) {
    if (sums.length > 0 && compare(sums.at(-1), tax) === 0) sums.at(-1).amount += tax.amount;
    else sums.push({ ...tax });
  }
  return sums;
}
