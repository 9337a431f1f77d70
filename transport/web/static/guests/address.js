/** Reads e-mail addresses and confirmation codes as people type and paste them. */

/** The server's limit, in bytes of UTF-8. */
const MAX_EMAIL = 254;
/** Stricter than the server, which takes `ann@example`: buyers who type that have left something out. */
const EMAIL = /^[^\s@,;<>]+@[^\s@,;<>.]+(\.[^\s@,;<>.]+)+$/;

/** The keyboard and the autofill of a field for an address. */
export const EMAIL_INPUT = { type: 'email', name: 'email', autocomplete: 'email', inputMode: 'email', autocapitalize: 'none' };

/** Returns the address in a text such as `Ann <ann@example.com>`. Japanese keyboards type a wide @. @param {string} text */
export function addressIn(text) {
  return text.normalize('NFKC').replace(/\p{Cf}/gu, '').trim().replace(/^[^<>]*<([^<>]*)>$/, '$1').replace(/^mailto:/i, '');
}

/** Returns the key of the text that says what is wrong with an address; '' if nothing is. @param {string} address */
export function addressProblem(address) {
  if (!address) return 'order.email_missing';
  if (new TextEncoder().encode(address).length > MAX_EMAIL) return 'order.too_long';
  return EMAIL.test(address) ? '' : 'order.email_wrong';
}

/** Returns the six digits in a text, which may be a whole line of the message, or have Arabic digits; '' without them. @param {string} text */
export function codeIn(text) {
  const latin = text.normalize('NFKC').replace(/[٠-٩۰-۹]/g, (digit) => String(digit.charCodeAt(0) % 16));
  return (/(?<!\d)\d{6}(?!\d)/.exec(latin) ?? /(?<!\d)\d([\s-]?\d){5}(?!\d)/.exec(latin))?.[0].replace(/\D/g, '') ?? '';
}
