import { entries } from '../client/kept.js';
import { button, dialog } from '../elements/controls.js';
import { fill, h } from '../elements/dom.js';
import { legalLinks } from '../elements/venue.js';
import { codeIn } from './address.js';
import { AddressField, CheckedField, form, withAddress } from './forms.js';

/**
 * What the visitor was about to do. The visit that follows the confirmation does it.
 *
 * @typedef {object} Intent
 * @property {import('../usher.js').HoldRequest} [claim]
 * @property {import('../usher.js').WaitRequest} [party]  to join the waiting list
 * @property {Parameters<import('../client/queue.js').Queue['join']>[0]} [wish]  to join the queue
 */

/** A confirmation that was begun longer ago than this is forgotten, milliseconds. */
const MAX_AGE_MS = 30 * 60_000;

/** The dialog in which a visitor confirms an address. Its state is stored for the tab, which a phone may reload while they read the mail. */
export class Confirming {
  /** `intent` is absent while the dialog is closed. `optional`: the event does not ask for an address. @type {{at?: number, intent?: Intent, optional?: boolean, email?: string, challenge?: string}} */
  #state = {};
  #body = h('div.stack.confirming');

  /** @param {import('../elements/visit.js').Visit} visit @param {Storage} session */
  constructor(visit, session) {
    this.visit = visit;
    this.session = session;
    this.key = `usher.confirming.${visit.o.base} ${visit.o.eventId} `;
    const stored = entries(session, this.key)[0]?.[1];
    if (Date.now() - stored?.at < MAX_AGE_MS) this.#state = stored;
    else session.removeItem(this.key);
  }

  get needed() {
    return this.visit.guest.mustConfirm || this.visit.visitor.state === 'unconfirmed';
  }

  /**
   * Whether the guest may confirm an address that is not needed, to use more of their network's share. That makes them another holder,
   * so it is not offered to one who would leave seats or tickets behind.
   */
  get offered() {
    const { mail, guest, checkout, room } = this.visit;
    return mail.enabled && guest.isReplaceable && !checkout?.held.hold && !room?.expectsHold;
  }

  /** Forgets the confirmation, and returns what it was for. An optional one that a reload has interrupted goes on. @returns {Intent} */
  finish() {
    if (this.#state.optional && !this.visit.guest.email) return {};
    const { intent = {} } = this.#state;
    this.#state = {};
    this.session.removeItem(this.key);
    return intent;
  }

  /** Opens the dialog, if a confirmation is needed or offered. @param {Intent} [intent]  by default, that from before a reload: without one, it stays closed */
  open(intent = this.#state.intent) {
    const { visit, visit: { words } } = this;
    if (!intent || this.#body.isConnected) return;
    const optional = !this.needed;
    if (optional && !this.offered) return this.#store({ intent: undefined });
    this.#store({ intent: { wish: visit.room?.currentWish, ...intent }, optional });
    if (visit.guest.kept.get('confirmed')) return void this.#changeGuest(this.#state.intent);
    const box = dialog(visit.o.frame(), words, words.text('guest.confirm'), this.#body);
    box.addEventListener('close', () => this.#store({ intent: undefined }), { signal: visit.signal });
    const hadPlace = visit.room?.hasPlace;
    const isStillOfUse = () => this.offered && (hadPlace || !visit.room?.hasPlace); // the dialog must not hide a place that has come meanwhile
    if (optional) visit.on('change', () => isStillOfUse() || box.close(), visit.signal);
    if (this.#state.challenge) this.#askForCode();
    else this.#askForAddress();
  }

  /** Begins a visit of the confirmed guest, who takes over the places of the anonymous one. @param {Intent} intent */
  async #changeGuest(intent) {
    const { guest, room, channel, signal, o } = this.visit;
    const optional = !this.needed;
    if (optional && !this.offered) return this.#store({ intent: undefined });
    channel?.passOnCode();
    if (!optional) room?.abandonShopsPlace();
    if (signal.aborted) return; // Guest.watch() has begun the visit
    this.#store({ intent });
    if (optional) guest.useConfirmed();
    o.renew();
  }

  #store(change) {
    this.#state = { ...this.#state, ...change, at: Date.now() };
    try {
      this.session.setItem(this.key, JSON.stringify(this.#state));
    } catch {
      // Storage is full: after a reload, the visitor needs another code.
    }
  }

  /** @param {string} email */
  async #sendCode(email) {
    const { usher, event, words } = this.visit;
    const { challenge } = await usher.sendCode({ event_id: event.event_id, email, language: words.lang });
    this.#store({ email, challenge });
  }

  #askForAddress() {
    const { words, venue } = this.visit;
    const address = new AddressField(words, 'confirm-email', this.#state.email ?? this.#state.intent?.party?.email);
    const submit = () => {
      const email = address.read();
      if (email) address.send(() => this.#sendCode(email).then(() => this.#askForCode()));
    };
    fill(this.#body, form('send-code', words.text('guest.send_code'), submit, h('p', {}, words.text('guest.why')), address.element), legalLinks(words, venue));
    address.input.focus();
  }

  #askForCode() {
    const { words, guest } = this.visit;
    const { email } = this.#state;
    // No maxLength: it would cut off what is pasted.
    const entry = new CheckedField(words, 'confirm-code', words.text('guest.code'), { type: 'text', name: 'code', inputMode: 'numeric', autocomplete: 'one-time-code' });
    const sent = h('p', { role: 'status' }, ...withAddress(words, 'guest.code_sent', email));
    const submit = () => {
      const code = codeIn(entry.input.value);
      if (!code) return entry.complain(words.text('guest.code_missing'));
      entry.input.value = code;
      const { challenge, intent } = this.#state; // the dialog may be closed meanwhile
      return entry.send(() => guest.confirm({ email, code, challenge }).then(() => this.#changeGuest(intent)));
    };
    const again = () => entry.send(async () => {
      await this.#sendCode(email);
      sent.replaceChildren(...withAddress(words, 'guest.code_sent_again', email));
      entry.input.value = '';
      entry.input.focus();
    });
    // Guesses are limited, so a deletion that happens to leave six digits is not sent.
    entry.input.addEventListener('input', (/** @type {InputEvent} */ e) => !e.inputType?.startsWith('delete') && codeIn(entry.input.value) && submit());
    fill(this.#body, form('check-code', words.text('sheet.continue'), submit, sent, entry.element), h('div.spread', {},
      button('link', 'send-again', words.text('guest.send_again'), again),
      button('link', 'change-email', words.text('guest.change'), () => this.#askForAddress())));
    entry.input.focus();
  }
}
