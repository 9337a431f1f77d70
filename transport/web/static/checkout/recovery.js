import { UsherError, isUnknown } from '../client/errors.js';
import { currentHold } from '../client/kept.js';
import { OPEN, stageOf } from '../client/stage.js';
import { later } from '../elements/dom.js';
import { mayAskBuyer } from './question.js';

/** A hold that ended longer ago than this is not mentioned any more, milliseconds. */
const MENTION_ENDED_MS = 10 * 60_000;
/** The delay before retrying after an error, in milliseconds. */
const RETRY_MS = 3000;

/** Finds a hold that this buyer already has: from before a reload, another tab, another device, the waiting list or the waiting room. */
export class Recovery {
  /** @param {import('./checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    this.looking = false;
    this.taking = false;
    /** Whether look() was called while it or a write was running, and so must run again. */
    this.due = false;
    /**
     * Whether restore() has finished. Until then, holds that only the server lists are not adopted: one may be the result of a
     * request that is about to be retried.
     */
    this.restored = false;
  }

  /** When the page opens: restores the hold, then retries the newest reservation or payment that had no response. */
  async restore() {
    const { checkout: c } = this;
    await this.look();
    const { unanswered } = c.memory;
    for (const pending of unanswered) if (c.busy || await this.#retryRequest(pending)) break;
    this.restored = true;
    if (c.mine.holds.length > 0) await this.look();
    c.onChange();
  }

  /** @param {import('./memory.js').Pending} pending @returns {Promise<boolean>} whether it was sent again */
  async #retryRequest(pending) {
    const { checkout: c } = this;
    const { hold, stage } = c.held;
    if (pending.kind === 'reserve' && !hold && !pending.replaced && c.sells(pending.body)) {
      await c.replay(pending);
      return true;
    }
    // Only the tab in which the buyer pressed Book retries the payment, and not after it failed. Other tabs show the button.
    if (pending.kind !== 'book' || pending.body.hold_id !== hold?.hold_id || !c.memory.isOwn(pending)) return false;
    if (c.phase === 'held' && stage === 'held') {
      await c.paying.pay(pending);
      return true;
    }
    if (stage === 'paying' && mayAskBuyer(pending)) return false; // Question retries it to get the bank's challenge
    c.memory.deleteRequest(pending); // the server had it: another attempt is a new payment
    return false;
  }

  /** Looks for holds: when another tab has taken or ended one, when the server names others, and whenever this tab has none any more. */
  async look() {
    const { checkout: c } = this;
    const { hold } = c.held;
    const kept = c.memory.holds.list();
    this.due = c.busy || this.looking;
    if (this.due) return;
    if (hold) return kept.some((k) => k.hold_id === hold.hold_id) ? undefined : c.ask();
    this.looking = true;
    try {
      for (const each of kept) {
        if (c.phase !== 'choosing' || c.busy || c.held.hold) return;
        await this.#adoptStored(each);
      }
      // A page without a checkout may have its backend hold seats, and lets the buyer go on choosing.
      for (const each of this.restored && c.asks() ? [...c.mine.holds].reverse() : []) {
        if (c.phase !== 'choosing' || c.busy || c.held.hold) return;
        if (c.sells(each) && (each.package || !(each.items?.length > 1))) await this.#takeOver(each.hold_id); // the basket could not show the other events' seats
      }
    } catch (error) {
      if (!(error instanceof UsherError)) throw error;
      c.say(c.words.explain(error), 'warn');
      if (error.retryable) later(() => this.look(), RETRY_MS, c.signal);
    } finally {
      this.looking = false;
      if (this.due && !c.busy) this.look();
    }
  }

  /** Adopts the hold that the waiting room has made for the buyer's request. */
  async takeRequested() {
    const { checkout: c, checkout: { admission } } = this;
    if (this.taking || !this.restored) return;
    this.taking = true;
    try {
      if (!c.held.hold) await this.#takeOver(admission.holdId);
    } catch (error) {
      if (!(error instanceof UsherError)) throw error;
      c.mine.refresh(); // it retries, and lists the hold
    }
    admission.holdId = '';
    this.taking = false;
    c.onChange();
  }

  /** Adopts a hold that this browser has not stored, unless it has just ended. @param {string} id */
  async #takeOver(id) {
    const { checkout: c } = this;
    const hold = await this.#fetchHold(id);
    if (!hold || (hold.status !== 'held' && hold.status !== 'paying') || c.phase !== 'choosing' || c.busy) return;
    // The hold may come from a reservation whose response was lost. Delete those requests, or a retry would return the hold after its
    // end.
    for (const pending of c.memory.unanswered) if (pending.kind === 'reserve' && c.memory.isOwn(pending)) c.memory.deleteRequest(pending);
    c.adopt(hold, true);
  }

  /** @param {string} id */
  #fetchHold(id) {
    return currentHold(this.checkout.usher, id).catch((error) => {
      if (isUnknown(error)) return null;
      throw error;
    });
  }

  /** @param {import('../client/kept.js').KeptHold} kept */
  async #adoptStored(kept) {
    const { checkout: c } = this;
    const hold = await this.#fetchHold(kept.hold_id);
    if (hold && !c.sells(hold)) return;
    if (hold && (c.phase !== 'choosing' || c.busy)) return; // the buyer did something else meanwhile
    const over = hold ? Date.parse(hold.server_time) - Date.parse(hold.expires_at) : Infinity; // milliseconds since it expired
    const stage = hold && stageOf(hold);
    if (!stage || (over > MENTION_ENDED_MS && (stage === 'expired' || stage === 'released'))) return c.memory.holds.remove(kept.hold_id);
    if (hold.hold_id !== kept.hold_id) c.memory.holds.remove(kept.hold_id); // a change has replaced it
    c.adopt({ ...kept, ...hold }, OPEN.has(stage));
  }
}
