import { UsherError } from '../client/errors.js';

/** The holds whose question is being fetched or shown. All visits share it, because a question stays open when the language changes. @type {Set<string>} */
const open = new Set();

/** How long a browser may take to open the bank's site, milliseconds. */
const LEAVING_MS = 3000;

/** Reports whether a request is a payment during which a bank may ask the buyer. @param {import('./memory.js').Pending} pending */
export function mayAskBuyer({ kind, body }) {
  return kind === 'book' && body.payment?.method === 'stripe';
}

/**
 * The bank's authentication challenge (the "question") during a card payment.
 *
 * Only the response to the payment request contains the question, and its secret is never stored. The request therefore stays stored
 * until the buyer has answered. After a reload or a lost response, it is retried with its idempotency key, which joins the running
 * payment. Invariant: only the tab that made it retries it, and only when the server has just reported that the payment is in progress.
 */
export class Question {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    /** Shows the question; absent until the page has an <usher-checkout>. @type {import('../pay/forms.js').PayForm|undefined} */
    this.form = undefined;
    /** The question, if a response contained one. @type {import('../usher.js').HoldPayment['next']} */
    this.next = undefined;
    /** When the last redirect began, unix milliseconds. */
    this.leftAt = 0;
  }

  /** Whether the question is shown, or about to be. */
  get isDue() {
    return Boolean(this.next) || Date.now() - this.leftAt < LEAVING_MS;
  }

  /** Shows the question of the running payment, unless there is none or it is open already. */
  async show() {
    const { checkout: c } = this;
    const holdId = c.held.hold?.hold_id;
    if (c.phase !== 'paying' || c.busy || c.signal?.aborted || !this.form?.next || open.has(holdId)) return;
    open.add(holdId);
    try {
      const next = this.next ?? (await this.#fetch(holdId));
      if (!next || c.signal?.aborted || c.phase !== 'paying' || c.held.hold.hold_id !== holdId) return;
      // A redirect never resolves. It is forgotten at once, or Back would lead to the bank again.
      const redirects = (this.#requests(holdId)[0]?.body.payment.payment_method_type ?? 'card') !== 'card';
      if (redirects) this.leftAt = Date.now();
      const shown = this.form.next?.(next);
      if (!redirects && !(await shown)) return;
      this.forget(holdId);
    } finally {
      open.delete(holdId);
    }
    await c.ask();
  }

  /** Forgets the question and the requests that would bring it again. @param {string} holdId */
  forget(holdId) {
    this.next = undefined;
    for (const pending of this.#requests(holdId)) this.checkout.memory.deleteRequest(pending);
  }

  /** Retries the payment request. The payment's result comes from the hold. @param {string} holdId */
  async #fetch(holdId) {
    const { usher, memory } = this.checkout;
    const [pending] = this.#requests(holdId);
    if (!pending) return undefined;
    try {
      const answer = await usher.book(pending.body, { idempotencyKey: pending.key, attempts: 1 });
      if (answer.status === 'paying') return answer.payment?.next;
    } catch (error) {
      if (!(error instanceof UsherError)) throw error;
      if (error.outcome === 'unknown' || error.status === 429 || error.status >= 500) return undefined; // the next poll tries again
    }
    memory.deleteRequest(pending);
    return undefined;
  }

  /** Returns this tab's payments by card for a hold, the newest first. @param {string} holdId */
  #requests(holdId) {
    const { memory } = this.checkout;
    return memory.unanswered.filter((p) => mayAskBuyer(p) && p.body.hold_id === holdId && memory.isOwn(p));
  }
}
