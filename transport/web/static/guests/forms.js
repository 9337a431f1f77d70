import { field } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { EMAIL_INPUT, addressIn, addressProblem } from './address.js';

/** @typedef {import('../texts/words.js').Words} Words */

/** A field with its error. It is built once, so that typing is never interrupted. */
export class CheckedField {
  #busy = false;

  /** @param {Words} words @param {string} key @param {string} label @param {Record<string, unknown>} props  of the input */
  constructor(words, key, label, props) {
    this.words = words;
    this.error = h('p.error', { id: `${key}-error`, role: 'alert', hidden: true });
    this.input = h('input', { ...props, 'data-key': key, dir: 'ltr', spellcheck: false, 'aria-describedby': this.error.id, oninput: () => this.complain('') });
    this.element = h('div.checked-field', {}, field(label, this.input), this.error);
  }

  /** @param {string} text  '' removes the error */
  complain(text) {
    Object.assign(this.error, { textContent: text, hidden: !text });
    this.input.setAttribute('aria-invalid', String(Boolean(text)));
    if (text) this.input.focus();
  }

  /** Makes a request for the field's form, unless one is in flight, and shows why it failed. @param {() => Promise<unknown>} request */
  async send(request) {
    if (this.#busy) return;
    this.#setBusy(true);
    this.complain('');
    try {
      await request();
    } catch (error) {
      if (error.name !== 'UsherError') throw error; // not instanceof: see onsale/onsale.js
      this.complain(this.#explain(error));
      if (error.code === 'code_invalid') this.input.select();
    } finally {
      this.#setBusy(false);
    }
  }

  /** @param {boolean} busy */
  #setBusy(busy) {
    this.#busy = busy;
    this.input.form.setAttribute('aria-busy', String(busy));
  }

  /** @param {import('../client/errors.js').UsherError} error */
  #explain(error) {
    const { words } = this;
    if (error.code === 'bad_request' && error.field === 'email') return words.text('order.email_wrong');
    if (error.code === 'network_limit') return words.text('guest.mail_limit');
    if (error.status === 0) return words.text('error.network');
    if (error.code !== 'rate_limited' || !error.retryAfter) return words.explain(error);
    return words.text('guest.too_often', { when: new Intl.RelativeTimeFormat([words.lang, 'en']).format(Math.ceil(error.retryAfter / 60_000), 'minute') });
  }
}

export class AddressField extends CheckedField {
  /** @param {Words} words @param {string} key @param {string} [value] @param {boolean} [required] */
  constructor(words, key, value = '', required = true) {
    const label = words.text('order.email');
    super(words, key, required ? label : words.text('order.optional', { label }), { ...EMAIL_INPUT, value, 'aria-required': required });
    this.required = required;
  }

  /** Returns the address. If it is invalid, it says so and returns null. */
  read() {
    const address = addressIn(this.input.value);
    const problem = (address || this.required) && addressProblem(address);
    this.complain(problem ? this.words.text(problem) : '');
    return problem ? null : address;
  }
}

/** Returns a form that ends with its button. @param {string} key  of the button @param {string} text @param {() => unknown} submit @param {...(Node|false)} content */
export function form(key, text, submit, ...content) {
  const onsubmit = (e) => {
    e.preventDefault();
    submit();
  };
  return h('form.stack', { noValidate: true, onsubmit }, ...content, h('button.primary', { 'data-key': key }, text));
}

/** Returns a text in which `{email}` stands out, so that a typo is noticed. @param {Words} words @param {string} key @param {string} email */
export function withAddress(words, key, email) {
  return words.marked(key, { email }, (text) => h('strong.address', { dir: 'ltr', translate: false }, text));
}
