/**
 * Money is an integer in minor units of ISO 4217. Intl formats currencies, but does not know the decimals of
 * each minor unit: browsers write forints, rupiah and others without decimals, although they have hundredths.
 *
 * @typedef {{amount: number, currency: string}} Money
 */

/** The decimals of the currencies that do not have two. engine/payment/currency.go has the same table. */
const decimals = { CLF: 4, UYW: 4 };
for (const c of 'BHD IQD JOD KWD LYD OMR TND'.split(' ')) decimals[c] = 3;
for (const c of 'BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF'.split(' ')) decimals[c] = 0;

/** Returns the number of decimals of a currency's minor unit. */
export function decimalsOf(currency) {
  return decimals[currency] ?? 2;
}

/** Returns the minor units to which discounts and fees are rounded, like `payment.Step`. @param {string} [currency] */
export function stepOf(currency) {
  return currency === 'MGA' ? 100 : decimalsOf(currency) === 3 ? 10 : 1;
}
