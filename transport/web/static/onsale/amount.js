import { decimalsOf } from '../event/money.js';

/**
 * Reads an amount as people type it: `80`, `€ 79,50`, `1,200.50`, `80.-`, or with Arabic digits.
 *
 * @param {string} text @param {string} currency
 * @returns {number|undefined} minor units; undefined if it is no amount
 */
export function amountIn(text, currency) {
  const decimals = decimalsOf(currency);
  const plain = text.normalize('NFKC').replace(/[٠-٩۰-۹]/g, (digit) => String(digit.charCodeAt(0) % 16)).replace('٫', '.').replace(/[\s'’٬\p{Cf}]/gu, '')
    .replace(/^[\p{L}\p{Sc}]+(?:(?<=\p{L})\.)?|(?:[.,][-–]*)?(?:[\p{Sc}円元원]|\p{L}{2,}\.?)?$/gu, '');
  // Three digits after a separator are thousands, unless the currency has three decimals.
  const match = new RegExp(`^(\\d*|[1-9]\\d{0,2}([.,])(?:\\d{2,3}\\2)*\\d{3})(?:[.,](\\d{0,${decimals}}))?$`).exec(plain);
  const amount = match && /\d/.test(plain) && Number(match[1].replace(/\D/g, '') + (match[3] ?? '').padEnd(decimals, '0'));
  return Number.isSafeInteger(amount) ? amount : undefined;
}

/** Writes an amount for a field, so that amountIn reads it back. @param {import('../event/money.js').Money} money @param {string} lang */
export function amountText({ amount, currency }, lang) {
  const decimals = decimalsOf(currency);
  return (amount / 10 ** decimals).toLocaleString([lang, 'en'], { numberingSystem: 'latn', useGrouping: false, minimumFractionDigits: amount % 10 ** decimals ? decimals : 0 });
}
