/** @typedef {{type: string, name?: string, capture: "manual"|"automatic", currencies?: string}} Method  `type` and `capture` are Stripe's */

/** @type {Method} */
export const CARD = { type: 'card', capture: 'manual' };

/** The methods with which a buyer pays on another site. engine/payment/stripe/methods.go has the same table. @type {Method[]} */
export const REDIRECTS = [
  { type: 'bancontact', name: 'Bancontact', capture: 'automatic', currencies: 'EUR' },
  { type: 'eps', name: 'EPS', capture: 'automatic', currencies: 'EUR' },
  { type: 'ideal', name: 'iDEAL | Wero', capture: 'automatic', currencies: 'EUR' },
  { type: 'klarna', name: 'Klarna', capture: 'manual', currencies: 'AUD CAD CHF CZK DKK EUR GBP NOK NZD PLN RON SEK USD' },
  { type: 'p24', name: 'Przelewy24', capture: 'automatic', currencies: 'EUR PLN' },
  { type: 'paypal', name: 'PayPal', capture: 'manual', currencies: 'AUD CAD CHF CZK DKK EUR GBP HKD NOK NZD PLN SEK SGD USD' },
  { type: 'twint', name: 'TWINT', capture: 'automatic', currencies: 'CHF' },
];

/** Returns the card, and the listed methods that support a currency. @param {string} list  the attribute stripe-methods @param {string} currency */
export function methodsFor(list, currency) {
  const methods = [CARD];
  for (const type of new Set(list.toLowerCase().match(/[^\s,]+/g))) {
    const method = REDIRECTS.find((m) => m.type === type);
    if (!method && type !== CARD.type) console.error(`usher-checkout: stripe-methods: "${type}" is not one of ${REDIRECTS.map((m) => m.type).join(', ')}`);
    if (method?.currencies.includes(currency)) methods.push(method);
  }
  return methods;
}
