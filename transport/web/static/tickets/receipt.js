/** Presents a booking's ledger. Every amount is the server's own. */

/**
 * @typedef {import('../usher.js').Booking} Booking
 * @typedef {import('../texts/words.js').Words} Words
 * @typedef {Booking['ledger']['entries'][number]} Entry
 * @typedef {[label: string, amount: string]} Line
 */

/** Returns the name that the texts have for a pending refund. @param {Booking} booking */
const pendingName = (booking) => (booking.payment_status === 'disputed' ? 'on_hold' : 'refunding');

/** Returns the name that the texts have for the state of a refund; undefined if it is not made. @param {Booking} booking @param {Entry} entry */
const nameOf = (booking, { state, refused }) => ({ succeeded: 'refunded', owed: 'owed', pending: refused ? 'refused' : pendingName(booking) })[state];

/** @param {Words} words @param {Booking} booking @param {string|undefined} name @param {number} amount */
const sentence = (words, { ledger: { currency } }, name, amount) => name && amount > 0 && words.text(`cancel.${name}`, { amount: words.money({ amount, currency }) });

/** Returns the amounts that have gone back to the buyer or are due to them, each with its name. @param {Booking} booking @returns {[string, number][]} */
function returned(booking) {
  const { owed, charged_back } = booking.ledger;
  const { succeeded, pending, refused } = booking.ledger.refunds ?? {};
  return Object.entries({ refunded: succeeded, [pendingName(booking)]: pending, refused, owed, charged_back }).filter(([, amount]) => amount > 0);
}

/** Returns the refunds in a booking's ledger, or those of one event. @param {Booking} booking @param {string} [eventId] */
export const refundsOf = ({ ledger }, eventId) => ledger?.entries.filter((entry) => entry.type === 'refund' && (!eventId || entry.event_id === eventId)) ?? [];

/** Says what has become of one refund; falsy if a chargeback has replaced it. @param {Words} words @param {Booking} booking @param {Entry} entry */
export const refundWords = (words, booking, entry) => sentence(words, booking, nameOf(booking, entry), entry.amount);

/** Says how far each refund has come. @param {Words} words @param {Booking} booking */
export const returnedWords = (words, booking) => booking.ledger && words.sentences(...returned(booking).map(([name, amount]) => sentence(words, booking, name, amount)));

/**
 * Says what has become of the refund for a resold ticket. The ledger does not say which entry is whose, so the result is falsy unless
 * all resales of the event are in the same state.
 *
 * @param {Words} words @param {Booking} booking @param {string} eventId @param {number} amount
 */
export function resoldWords(words, booking, eventId, amount) {
  const names = refundsOf(booking, eventId).filter((entry) => entry.reason === 'resale').map((entry) => nameOf(booking, entry));
  return new Set(names).size === 1 && sentence(words, booking, names[0], amount);
}

/**
 * Returns a booking's receipt; null if it has no price. The `charges` add up to `total`, and so does what was paid less the other
 * `payments`. Either list is empty if it would only repeat the total. The `taxes` are those in the total.
 *
 * @param {Words} words @param {Booking} [booking]
 * @param {boolean} [itemized]  whether each ticket has a line above the charges, which then leave the tickets out
 * @returns {{charges: Line[], total: Line, taxes: string[], payments: Line[]}|null}
 */
export function receipt(words, booking, itemized = false) {
  const { ledger, amount, tax } = booking ?? {};
  const { currency, paid = amount?.amount, balance } = { ...amount, ...ledger }; // the response to a sale has no ledger
  if (!currency) return null;
  const line = (key, value) => /** @type {Line} */ ([words.text(key), words.money({ amount: value, currency })]);
  const lines = (amounts) => amounts.filter(([, value]) => value).map(([name, value]) => line(`booking.${name}`, value));
  const { tickets, fees, for_resale, kept, other } = balance ?? {};
  const extras = lines(Object.entries({ fees, for_resale, kept, other }));
  const back = ledger ? lines(returned(booking)) : [];
  return {
    charges: itemized || extras.length === 0 ? extras : [...lines([['for_tickets', tickets]]), ...extras],
    total: back.length > 0 ? line('basket.total', ledger.net) : line('booking.paid', paid),
    taxes: words.taxes(ledger ? ledger.tax?.rates : tax?.rates, { currency }),
    payments: back.length > 0 ? [line('booking.paid', paid), ...back] : [],
  };
}
