import { checkbox, field } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { EMAIL_INPUT } from '../guests/address.js';

/** @typedef {import('./details.js').Question} Question */
/** @typedef {{box: HTMLElement, input: HTMLInputElement, error: HTMLElement}} Row */

const NAME = { type: 'text', autocapitalize: 'words' };

/** The keyboard and the autofill of each field. Browsers would fill the buyer's name into every ticket. */
const INPUTS = {
  buyer_name: { ...NAME, name: 'name', autocomplete: 'name' },
  email: EMAIL_INPUT,
  ticket: { ...NAME, autocomplete: 'off' },
};

/** The fields that the event's checkout asks for. They are rebuilt only when the questions change, so typing is never interrupted. */
export class OrderForm {
  /** @type {Map<string, Row>} by field */
  #rows = new Map();
  #builtKey = '';

  /** @param {import('../checkout/checkout.js').Checkout} checkout */
  constructor(checkout) {
    this.checkout = checkout;
    this.stops = checkout.details.stops;
    this.element = h('form.order', { noValidate: true, hidden: true, onsubmit: (e) => e.preventDefault(), onkeydown: (e) => this.#next(e) });
  }

  render() {
    const { checkout: c } = this;
    const { questions, problems, stops } = c.details;
    const labels = questions.map((q) => this.#label(q));
    const wanted = JSON.stringify([questions, labels, c.event.checkout?.terms_url]);
    if (wanted !== this.#builtKey) this.#build(questions, labels);
    this.#builtKey = wanted;
    for (const [name, { input, error }] of this.#rows) {
      const value = c.details.value(name);
      if (input.type === 'checkbox') input.checked = value !== '';
      else if (input.value !== value) input.value = value;
      input.readOnly = c.phase === 'paying';
      input.setAttribute('aria-invalid', String(problems.has(name)));
      error.textContent = problems.get(name) ?? '';
      error.hidden = !problems.has(name);
    }
    // `stops` counts failed validations: after a new one, focus the first invalid field. If the server rejected a field, that field
    // is known only once the event's new settings have arrived.
    const first = stops !== this.stops && this.#rows.get([...problems.keys()][0]);
    if (first) {
      this.stops = stops;
      first.input.focus({ preventScroll: true });
      first.box.scrollIntoView({ block: 'center' }); // a phone's keyboard covers the lower part
    }
  }

  /** @param {Question} question */
  #label({ field: name, place, areaId, number, required }) {
    const { chart, words } = this.checkout;
    if (name === 'accepted_terms') return '';
    if (!place) {
      const label = words.text(name === 'email' ? 'order.email' : 'order.name');
      return required ? label : words.text('order.optional', { label });
    }
    const [i, k] = [chart.indexOf(place), chart.areas.findIndex((a) => a.id === areaId)];
    const type = areaId ? this.checkout.contents.typesIn(k)[number - 1] : this.checkout.contents.typeOf(i);
    const where = areaId ? words.text('area.place', { area: chart.areas[k]?.label ?? areaId, number }) : i < 0 ? place : words.shortPlace(chart, i);
    return words.facts([where, words.name('type', type)]);
  }

  /** @param {Question[]} questions @param {string[]} labels */
  #build(questions, labels) {
    const { words } = this.checkout;
    const focused = [...this.#rows].find(([, row]) => row.input.matches(':focus'))?.[0];
    this.#rows = new Map(questions.map((q, k) => [q.field, this.#row(q, labels[k], `order-error-${k}`)]));
    const boxes = (wanted) => questions.filter(wanted).map((q) => this.#rows.get(q.field).box);
    const group = (title, rows) => (rows.length ? [h('fieldset', {}, h('legend', {}, title), h('div.stack', {}, ...rows))] : []);
    const tickets = questions.filter((q) => q.place);
    const title = words.text(tickets.length === 1 ? 'order.ticket_name' : 'order.ticket_names');
    this.element.replaceChildren(
      ...group(words.text('order.title'), boxes((q) => q.field in INPUTS)),
      ...group(tickets[0]?.required ? title : words.text('order.optional', { label: title }), boxes((q) => q.place)),
      ...boxes((q) => q.field === 'accepted_terms'),
    );
    this.element.hidden = questions.length === 0;
    this.#rows.get(focused)?.input.focus({ preventScroll: true });
  }

  /** @param {Question} question @param {string} label @param {string} id  for its error @returns {Row} */
  #row({ field: name, required }, label, id) {
    const { details, event, words, mail } = this.checkout;
    const [key, error] = [`order-${name}`, h('p.error', { id, hidden: true })];
    const props = { 'aria-required': required, 'aria-describedby': id };
    const set = (text) => {
      if (this.checkout.phase !== 'paying') details.set(name, text); // readOnly does not stop a checkbox
      this.stops = details.stops; // the focus stays with a buyer who is typing
      this.render();
    };
    let control;
    if (name === 'accepted_terms') {
      const href = event.checkout.terms_url;
      const link = (text) => h('a', { href, target: '_blank', rel: 'noopener noreferrer', 'data-key': 'order-terms-link' }, text);
      control = checkbox(key, h('span', {}, ...words.marked('order.terms', { terms: words.text('order.terms_link') }, link)), false, (on) => set(on ? href : ''), props);
    } else {
      control = field(label, h('input', { ...(INPUTS[name] ?? INPUTS.ticket), ...props, 'data-key': key, dir: name === 'email' ? 'ltr' : undefined, spellcheck: false, enterKeyHint: 'next', oninput: (e) => set(e.target.value) }));
    }
    return { box: h('div', {}, control, name === 'email' && mail.toBuyer && h('small', {}, words.text('order.email_hint')), error), input: control.querySelector('input'), error };
  }

  /** Enter goes to the next field, and after the last one closes a phone's keyboard. It never pays. @param {KeyboardEvent} e */
  #next(e) {
    const inputs = [...this.#rows.values()].map((row) => row.input);
    const at = inputs.findIndex((input) => input === e.target);
    if (e.key !== 'Enter' || e.isComposing || at < 0) return;
    e.preventDefault();
    if (inputs[at + 1]) inputs[at + 1].focus();
    else if (inputs[at].type !== 'checkbox') inputs[at].blur();
  }
}
