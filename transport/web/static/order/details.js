import { UsherError } from '../client/errors.js';
import { addressIn, addressProblem } from '../guests/address.js';
import { Draft } from './draft.js';

/** @typedef {import('../../types/elements').OrderDetails} OrderDetails */

/**
 * Something that the event's checkout asks for.
 *
 * @typedef {object} Question
 * @property {string} field  as the API's errors name it: `email`, `buyer_name`, `names.A-1` or `accepted_terms`
 * @property {boolean} required
 * @property {string} [place]  for a ticket's name: its key in `names`
 * @property {string} [areaId]  of a standing place
 * @property {number} [number]  of that place in its area, from 1
 */

/** The server's limit, in bytes of UTF-8. */
const MAX_NAME = 128;

const ORDER_FIELD = /^(email|buyer_name|accepted_terms|names\..+)$/;

/**
 * The buyer's name, email, ticket names and consent to the terms, as far as the event's `checkout` setting asks for them. Draws
 * nothing.
 */
export class Details {
  /** Whether validation failed at the last attempt to pay. Errors are shown only then. */
  #showProblems = false;

  /** @param {import('../checkout/checkout.js').Checkout} checkout @param {Storage} session */
  constructor(checkout, session) {
    this.checkout = checkout;
    this.draft = new Draft(session, checkout.event, checkout.holderId);
    /** Counts the failed validations. After each, the form focuses the first invalid field. */
    this.stops = 0;
  }

  /** @returns {Question[]} for the present hold, in the order of the form */
  get questions() {
    const { event: { checkout: asks = {} }, held: { hold }, guest, mail } = this.checkout;
    if (!hold) return [];
    const standing = ({ area_id: areaId, quantity }) => Array.from({ length: quantity }, (_, k) => ({ place: `${areaId}#${k + 1}`, areaId, number: k + 1 }));
    const places = asks.ticket_names ? [...(hold.seat_ids ?? []).map((place) => ({ place })), ...(hold.areas ?? []).flatMap(standing)] : [];
    return [
      asks.name && { field: 'buyer_name', required: asks.name === 'required' },
      (asks.email || (guest && mail.toBuyer)) && { field: 'email', required: asks.email === 'required' },
      ...places.map((p) => ({ ...p, field: `names.${p.place}`, required: asks.ticket_names === 'required' })),
      asks.terms_url && { field: 'accepted_terms', required: true },
    ].filter(Boolean);
  }

  /**
   * Returns a field as it was typed. For `accepted_terms` it is the URL of the current terms if they are accepted, else ''.
   *
   * @param {string} field
   */
  value(field) {
    const { guest, offer } = this.checkout;
    const text = this.draft.values[field] ?? ((field === 'email' && (offer?.email || guest?.email || guest?.mailedTo)) || (field === 'buyer_name' && guest?.renewal?.buyer_name) || '');
    return field === 'accepted_terms' && text !== this.checkout.event.checkout?.terms_url ? '' : text;
  }

  /**
   * Stores what was typed. The buyer's name is copied to the first ticket that requires a name, until that one is edited.
   *
   * @param {string} field
   * @param {string} text
   */
  set(field, text) {
    const first = field === 'buyer_name' && this.questions.find((q) => q.place && q.required)?.field;
    this.draft.change({ [field]: text, ...(first && this.value(first) === this.value(field) && { [first]: text }) });
  }

  /** Must be called after each change. Names whose seats are no longer held go to the new seats, so that nobody types them again. */
  sync() {
    if (this.checkout.phase === 'booked') this.draft.clear();
    const { values } = this.draft;
    const asked = this.questions.filter((q) => q.place).map((q) => q.field);
    const spare = Object.keys(values).filter((field) => field.startsWith('names.') && values[field] && !asked.includes(field));
    for (const field of asked.filter((f) => !(f in values)).slice(0, spare.length)) {
      const from = spare.shift();
      this.draft.change({ [field]: values[from], [from]: undefined });
    }
  }

  /** Returns the fields for a request to book. @param {OrderDetails} [given]  by the shop's page; they replace those of the form @returns {OrderDetails} */
  request(given) {
    /** @type {OrderDetails} */
    const body = {};
    for (const { field, place } of this.questions) {
      const text = this.value(field).replace(/[\s\p{Cc}]+/gu, ' ').trim();
      if (!text) continue;
      if (place) body.names = { ...body.names, [place]: text };
      else if (field === 'accepted_terms') body.accepted_terms = [this.value(field)];
      else body[field] = field === 'email' ? addressIn(text) : text;
    }
    return { ...body, ...given };
  }

  /** @param {OrderDetails} body @returns {Map<string, string>} what is wrong with it, as a sentence for each field */
  #problemsOf(body) {
    const { words, event } = this.checkout;
    const problems = new Map();
    for (const { field, place, required } of this.questions) {
      const text = place ? body.names?.[place] : body[field];
      let key;
      if (field === 'accepted_terms') key = !body.accepted_terms?.includes(event.checkout.terms_url) && 'order.terms_missing';
      else if (!text) key = required && (field === 'email' ? 'order.email_missing' : 'order.name_missing');
      else if (field === 'email') key = addressProblem(text);
      else if (new TextEncoder().encode(text).length > MAX_NAME) key = 'order.too_long';
      if (key) problems.set(field, words.text(key));
    }
    return problems;
  }

  /** The sentences to show next to the fields. */
  get problems() {
    return this.#showProblems ? this.#problemsOf(this.request()) : new Map();
  }

  /** Returns the request's fields if the buyer may pay with them. Otherwise it tells the buyer and the page, and returns null. @param {OrderDetails} [given] */
  check(given) {
    const { checkout: c } = this;
    const body = this.request(given);
    const [first] = this.#problemsOf(body);
    this.#showProblems = false;
    if (!first) return body;
    const [field, detail] = first;
    this.#stop();
    c.report('error', new UsherError({ code: 'bad_request', field, detail, outcome: 'not_applied' }));
    c.changed(detail, true);
    return null;
  }

  /** Handles the server's rejection of a field: the event asks for more than this page knew. @param {UsherError} error @returns {boolean} whether it is one */
  rejected(error) {
    const { checkout: c } = this;
    if (error.code !== 'bad_request' || !ORDER_FIELD.test(error.field ?? '')) return false;
    this.#stop();
    c.onDoubt();
    c.say(c.words.text('order.check'), 'warn', true);
    return true;
  }

  #stop() {
    this.#showProblems = true;
    this.stops++;
  }
}
