/** A selection older than this is not restored, milliseconds. */
const MAX_AGE_MS = 3_600_000;

/** Stores what a buyer has chosen and does not hold yet, and the price that they agreed to, for this tab: it survives a reload, and the removal of the elements. */
export class KeptChoice {
  #written = '';

  /** @param {import('./checkout.js').Checkout} checkout @param {Storage} session */
  constructor(checkout, session) {
    const { event, guest, holderId, season } = checkout;
    this.checkout = checkout;
    this.session = session;
    this.name = `usher.choice.${event.event_id}.${event.created_at}${season?.claim.package ?? ''}/${guest ? 'guest' : holderId}`; // a guest's holder changes when they confirm an address
  }

  /** Restores the selection. Seats that others have taken meanwhile are lost as soon as the map says so. */
  restore() {
    const { choice, types, rise, sale } = this.checkout;
    try {
      const { at, request, agreed, picked } = JSON.parse(this.session.getItem(this.name));
      if (!(Date.now() - at < MAX_AGE_MS) || sale.over) return;
      if (agreed?.places) rise.restore(agreed);
      choice.restore(request ?? {});
      types.prune(true);
      types.picked = new Set(picked);
      types.upgrade();
      choice.loseTaken();
      this.#written = '?'; // matches no real text, so the next sync rewrites or removes the entry
    } catch {
      // Nothing is stored, it is not ours, or storage is forbidden.
    }
  }

  /**
   * Stores the selection. Checkout calls it after each change, once Rise has updated the agreed price. While a reservation is in
   * flight, Memory stores its request instead.
   */
  sync() {
    const { choice, held, phase, rise, types } = this.checkout;
    const request = phase === 'choosing' && (choice.total > 0 || choice.voucher) ? choice.withVoucher(choice.request()) : null;
    const agreed = held.hold ? null : rise.agreed;
    const text = request || agreed ? JSON.stringify([request, agreed]) : '';
    if (text === this.#written) return;
    this.#written = text;
    try {
      if (text) this.session.setItem(this.name, JSON.stringify({ at: Date.now(), request, agreed, picked: [...types.picked] }));
      else this.session.removeItem(this.name);
    } catch {
      // Storage is full or forbidden: the selection lasts as long as the page.
    }
  }
}
