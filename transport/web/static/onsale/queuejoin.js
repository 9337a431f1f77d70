import { icon } from '../elements/controls.js';
import { focusAgain, h } from '../elements/dom.js';
import { AddressField } from '../guests/forms.js';

/**
 * Returns the code in an address such as `…#invitation=CODE`; '' without one. Browsers send this part of an address to no server.
 *
 * @param {string} hash  of the page's address
 */
function invitationIn(hash) {
  return new URLSearchParams(hash.slice(1)).get('invitation')?.trim() ?? '';
}

/**
 * The form that a buyer fills in before joining a queue. It asks for what the event needs: an invitation, a tier, an address, and
 * the wanted events of a series ("nights") in order of preference. It is built once, and so keeps the buyer's input.
 */
export class QueueJoin {
  /** @param {import('../elements/visit.js').Visit} visit */
  constructor({ words, event, room, guest, confirming, season }) {
    const nights = season ? [] : room.nights.map((e) => ({ event_id: e.event_id, label: words.event(e) }));
    const { event_id: eventId, waiting_room: { tiers = {}, invited_only: invited } } = event;
    this.words = words;
    this.tiers = Object.keys(tiers).sort();
    this.tier = '';
    // The event of this page comes first.
    this.nights = [...nights].sort((a, b) => Number(b.event_id === eventId) - Number(a.event_id === eventId)).map((night) => ({ ...night, wanted: true }));
    this.code = invited && h('input', { id: 'queue-invitation', type: 'text', value: invitationIn(location.hash), autocomplete: 'off', autocapitalize: 'characters', spellcheck: false, maxlength: 80 });
    this.email = room.mails && !confirming?.needed && !room.confirmedEmail && new AddressField(words, 'queue-email', guest?.mailedTo, false);
    if (this.email) this.email.element.append(h('p.hint', {}, words.text('queue.email_hint')));
    this.list = h('ol.nights');
    this.#renderNights();
    this.element = h('div.wish-list', {}, this.code && this.#invitation(), this.tiers.length > 0 && this.#tierSelect(), this.nights.length > 1 && this.#nightList(), this.email && this.email.element);
    /** Whether the form has any field. */
    this.asks = this.element.hasChildNodes();
  }

  /** @returns {{tier?: string, nights?: string[], invitation?: string, email?: string}|null} for Queue.join(); null if the form shows an error */
  wish() {
    const email = this.email ? this.email.read() : undefined;
    if (email === null) return null;
    const nights = this.nights.filter((n) => n.wanted).map((n) => n.event_id);
    return { email, ...(this.code ? { invitation: this.code.value.trim() } : {}), ...(this.tier ? { tier: this.tier } : {}), ...(this.nights.length > 1 ? { nights } : {}) };
  }

  #invitation() {
    return h('p.field', {}, h('label', { for: this.code.id }, this.words.text('queue.invitation')), this.code);
  }

  #tierSelect() {
    const option = (value, text) => h('option', { value }, text);
    const select = h('select', { id: 'queue-tier', onchange: () => (this.tier = select.value) }, option('', this.words.text('queue.general_tier')), ...this.tiers.map((t) => option(t, t)));
    return h('p.field', {}, h('label', { for: 'queue-tier' }, this.words.text('queue.tier')), select);
  }

  #nightList() {
    return h('fieldset', {}, h('legend', {}, this.words.text('queue.nights')), this.list);
  }

  #renderNights() {
    this.list.replaceChildren(...this.nights.map((night, k) => this.#night(night, k)));
  }

  #night(night, k) {
    const id = `night-${k}`;
    const box = h('input', { type: 'checkbox', id, checked: night.wanted, onchange: () => this.#want(night, box) });
    const up = h('button.step', { type: 'button', 'data-key': `up-${night.event_id}`, 'aria-label': this.words.text('queue.night_up', { night: night.label }), disabled: k === 0, onclick: () => this.#moveUp(k) }, icon('up'));
    return h('li', {}, box, h('label', { for: id }, night.label), up);
  }

  /** Keeps at least one night wanted. */
  #want(night, box) {
    night.wanted = box.checked || this.nights.every((n) => n === night || !n.wanted);
    box.checked = night.wanted;
  }

  #moveUp(k) {
    const [night] = this.nights.splice(k, 1);
    this.nights.splice(k - 1, 0, night);
    this.#renderNights();
    // The arrow of the first night is disabled and cannot have the focus, so the checkbox gets it.
    if (k === 1) this.list.querySelector('input')?.focus();
    else focusAgain(this.list, `up-${night.event_id}`);
  }
}
