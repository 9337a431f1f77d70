import { KeptHolds } from '../client/kept.js';
import { claimsIn, wasBuyer } from '../elements/buyer.js';
import { hintKey } from '../event/mine.js';
import { isStandalone } from '../event/sale.js';
import { KeptGuests } from './keptguests.js';
import { leavePlaces, storedPlaces, takeOverPlaces } from './places.js';
import { guestStore } from './store.js';

/** A buyer at one event who has no token from a shop, and gets one from Usher. Draws nothing. */
export class Guest {
  /** '' until start() has succeeded, and while the guest has yet to confirm an address. */
  holderId = '';
  /** The confirmed address; '' without one. */
  email = '';
  /** Whether the page was opened with an offer's link that no longer works. */
  offerEnded = false;
  /** The queue ticket, if that link is from a ballot's mail. */
  ticket = '';
  /** Set if that link is from a renewal's mail. @type {import('../usher.js').OpenedLink['renewal'] & {event_id: string}} */
  renewal;
  /** The address to which that mail went. */
  mailedTo = '';
  /** The events that the link opens. @type {string[]} */
  nights = [];
  /** Whether the token names a channel, as that of such a link may. */
  hasChannel = false;
  /** Whether the guest stays anonymous although this browser has confirmed an address, in order to keep a hold. */
  staysAnonymous = false;
  /** The token from start(), until the client has taken it. */
  #first = '';
  /** @type {import('./keptguests.js').Kind} */
  #kind = 'anonymous';

  /**
   * @param {object} o
   * @param {import('../usher.js').Usher} o.usher
   * @param {import('../usher.js').EventInfo} o.event
   * @param {Storage} o.store
   * @param {string} [o.offer]  the link of a waiting list offer, a turn or a renewal, which names the guest in place of the browser
   * @param {(token: string) => import('../usher.js').Usher} [o.clientWith]  returns a client that has this token
   */
  constructor({ usher, event, store, offer = '', clientWith }) {
    this.usher = usher;
    this.clientWith = clientWith;
    this.event = event;
    this.store = guestStore(store);
    this.offer = offer;
    this.kept = new KeptGuests(store, usher.base, event.venue_id);
  }

  /** Whether this visitor can be a guest. One who has a hold or tickets remains one when guest checkout is turned off. */
  get possible() {
    return Boolean(this.event.guest_checkout || this.offer) || this.#hasItems('anonymous') || this.#hasItems('confirmed');
  }

  /** Whether an address must be confirmed before the next claim. The event may begin to ask for one at any time. */
  get mustConfirm() {
    return Boolean(this.event.confirm_email) && !this.email && !this.offer;
  }

  /** Whether the guest is anonymous, and has no hold, booking or waiting list entry here that another guest could not see. */
  get isReplaceable() {
    return !this.email && !this.offer && !this.#hasItems('anonymous');
  }

  /** Gets the first token, unless the event needs a confirmed address that this browser lacks. It may be called again after an error. */
  async start() {
    const granted = (this.offer && (await this.#openOffer())) || (this.possible && (await this.#resumeOrCreate()));
    if (!granted) return;
    this.#first = granted.token;
    this.holderId = granted.holder_id;
    const { channels, events = [] } = claimsIn(granted.token);
    this.hasChannel = channels?.length > 0;
    if (this.offer) this.nights = events;
    this.email = (!this.offer && this.kept.get(this.#kind)?.email) || '';
  }

  /** Returns a token of the same holder, or rejects. */
  async token() {
    const first = this.#first;
    this.#first = '';
    if (first) return first;
    const granted = await (this.offer ? this.usher.openLink(this.offer) : this.#refresh());
    if (granted?.holder_id !== this.holderId) throw new Error('usher: the guest has signed out');
    return granted.token;
  }

  /** Calls `onOther` once this browser is another guest: after a confirmation, a sign-out, a rotated secret, or a race of two tabs. @param {() => void} onOther @param {AbortSignal} signal */
  watch(onOther, signal) {
    const compare = () => {
      const changes = this.#needsConfirmed && !this.email && !this.staysAnonymous && !this.#hasStoredHolds;
      const now = ((changes || this.#hasVisited('confirmed')) && this.kept.get('confirmed')) || this.kept.get(this.#kind);
      if (this.offer ? this.kept.forgotten : (now?.holder_id ?? '') !== this.holderId) onOther();
    };
    this.kept.watch(compare, signal);
    compare();
  }

  /** Makes this browser the guest with this address, except where it stays anonymous: see #kindForEvent. @param {{email: string, challenge: string, code: string}} proof */
  async confirm(proof) {
    const { refresh_token, holder_id } = await this.usher.guest({ event_id: this.event.event_id, ...proof }, { attempts: 1 });
    this.kept.set('confirmed', { refresh_token, holder_id, email: proof.email });
  }

  /** Makes the confirmed guest this event's buyer from the next visit on, in all tabs. */
  useConfirmed() {
    try {
      this.store.setItem(this.#choiceKey, '1');
    } catch {
      // Storage is full: the guest stays anonymous.
    }
  }

  /** Gives the anonymous guest's places to a shop's buyer. The guest keeps a turn in which they have got seats. @param {import('../usher.js').Usher} usher  the buyer's @param {string} holderId @param {Storage} store  the buyer's */
  async passPlacesTo(usher, holderId, store) {
    if (!this.#hasStoredPlaces) return;
    await this.#takeOver(usher, holderId, store).catch((error) => (error.retryable ? Promise.reject(error) : null));
  }

  /** Ends the places of an anonymous guest who is about to be forgotten. A confirmed one can come back to theirs. @param {import('../usher.js').Usher} usher */
  leavePlaces(usher) {
    if (!this.email && !this.offer) leavePlaces(usher, this.event, storedPlaces(this.store, this.event).values());
  }

  /** Set by useConfirmed(), until forgetOtherBuyer() deletes it with all else of the anonymous guest. */
  get #choiceKey() {
    return `usher.confirmed.${this.event.event_id}`;
  }

  /** Whether the event or the guest wants the buyer to be the confirmed guest. */
  get #needsConfirmed() {
    return Boolean(this.event.confirm_email || this.store.getItem(this.#choiceKey));
  }

  get #hasStoredPlaces() {
    return Boolean(this.event.waiting_room) && this.#hasVisited('anonymous') && storedPlaces(this.store, this.event).size > 0;
  }

  /** Whether the anonymous guest has holds here that may be running. */
  get #hasStoredHolds() {
    return this.#hasVisited('anonymous') && this.#keptHolds(this.usher).list().length > 0;
  }

  /** @param {import('../usher.js').Usher} usher */
  #keptHolds(usher) {
    const holds = new KeptHolds({ usher, eventId: this.event.event_id, store: this.store });
    holds.close();
    return holds;
  }

  /** @param {import('../usher.js').Usher} usher @param {string} holderId @param {Storage} to */
  #takeOver(usher, holderId, to) {
    return takeOverPlaces({ usher, event: this.event, holderId, refreshToken: this.kept.get('anonymous').refresh_token, from: this.store, to });
  }

  /**
   * Lets the confirmed guest go on where the anonymous one was, and returns the token of the one who is the buyer now. Holds cannot
   * change their holder, so a guest stays anonymous until theirs has ended.
   *
   * @template {{token: string, holder_id: string}} Token @param {Token} confirmed
   */
  async #succeedAnonymous(confirmed) {
    const anonymous = this.#hasStoredHolds ? await this.#refresh('anonymous') : null;
    const hasHold = anonymous && await this.#keptHolds(this.clientWith(anonymous.token)).find();
    if (!hasHold && await this.#movePlaces(confirmed)) return confirmed;
    const staying = anonymous ?? await this.#refresh('anonymous');
    if (!staying) return confirmed;
    this.#kind = 'anonymous';
    this.staysAnonymous = true;
    return staying;
  }

  /** Takes over the anonymous guest's places, or else ends them. Returns false if that guest still needs them. @param {{token: string, holder_id: string}} confirmed */
  async #movePlaces({ token, holder_id }) {
    if (!this.#hasStoredPlaces) return true;
    const places = [...storedPlaces(this.store, this.event).values()];
    let inUse = false;
    try {
      if (await this.#takeOver(this.clientWith(token), holder_id, this.store)) return true;
    } catch (error) {
      if (error.retryable) throw error;
      inUse = error.code === 'admission_in_use';
    }

    // Only their holder can read or end the places.
    const anonymous = await this.#refresh('anonymous');
    if (!anonymous) return true;
    const usher = this.clientWith(anonymous.token);
    if (inUse && await this.#awaitsGuest(usher, places)) return false;
    await leavePlaces(usher, this.event, places);
    return true;
  }

  /** Reports whether a turn goes on at a site, or has a hold that only the anonymous guest can accept. @param {import('../usher.js').Usher} usher @param {{ticket: string}[]} places */
  async #awaitsGuest(usher, places) {
    if (isStandalone(this.event)) return true;
    const now = await Promise.all(places.map(({ ticket }) => usher.queue(ticket).catch((error) => (error.retryable ? Promise.reject(error) : null))));
    return now.some((place) => place?.hold_id && !place.session_started);
  }

  async #openOffer() {
    const granted = await this.usher.openLink(this.offer).catch((error) => (error.retryable ? Promise.reject(error) : null));
    this.ticket = granted?.ticket ?? '';
    this.mailedTo = granted?.email ?? '';
    this.renewal = granted?.renewal && { ...granted.renewal, event_id: granted.event_id };
    if (this.ticket || this.renewal || (granted?.entry_id && granted.event_id === this.event.event_id)) return granted;
    this.offer = '';
    this.offerEnded = true;
    return null;
  }

  /** An anonymous guest stays one at the events that they have visited, until useConfirmed(): they may have tickets there, or a place in the queue. */
  #kindForEvent() {
    if (this.kept.get('confirmed')) return !this.#needsConfirmed && this.#hasVisited('anonymous') ? 'anonymous' : 'confirmed';
    return !this.event.confirm_email || this.#hasItems('anonymous') || this.#hasStoredPlaces ? 'anonymous' : 'confirmed';
  }

  /** A series' waiting room admits one holder to all nights, so they take over those at which this browser has nothing. @param {import('./keptguests.js').Kind} kind */
  #hasVisited(kind) {
    const known = this.kept.get(kind);
    const { store, event } = this;
    return Boolean(known) && wasBuyer(store, event, known.holder_id, event.waiting_room?.scope === 'series' && !store.getItem(hintKey(event)));
  }

  /** @param {import('./keptguests.js').Kind} kind */
  #hasItems(kind) {
    return this.#hasVisited(kind) && Boolean(this.store.getItem(hintKey(this.event)));
  }

  async #resumeOrCreate() {
    for (;;) {
      this.#kind = this.#kindForEvent();
      const known = this.kept.get(this.#kind);
      if (!known && this.#kind === 'confirmed') return null;
      const granted = await (known ? this.#refresh() : this.#create());
      if (granted) return this.#kind === 'confirmed' ? this.#succeedAnonymous(granted) : granted;
    }
  }

  /** Returns null if another tab or element was faster. */
  async #create() {
    const granted = await this.usher.guest({ event_id: this.event.event_id });
    if (this.kept.get('anonymous')) return null;
    this.kept.set('anonymous', { refresh_token: granted.refresh_token, holder_id: granted.holder_id });
    return granted;
  }

  /** Returns null if the guest is gone. The new refresh token replaces the old one, so that the guest outlasts a rotation of the secret. */
  async #refresh(kind = this.#kind) {
    const known = this.kept.get(kind);
    if (!known) return null;
    const granted = await this.usher.guest({ event_id: this.event.event_id, refresh_token: known.refresh_token })
      .catch((error) => (error.code === 'unauthenticated' ? null : Promise.reject(error)));
    // Another tab may have signed out meanwhile.
    if (this.kept.get(kind)?.refresh_token === known.refresh_token) {
      this.kept.set(kind, granted && { ...known, refresh_token: granted.refresh_token, holder_id: granted.holder_id });
    }
    return granted;
  }
}
