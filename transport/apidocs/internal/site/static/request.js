import { BASE } from './base.js';
import { colour, copy, pretty } from './code.js';
import { operators } from './here.js';
import { admission, fill, findEvent, findSeats, learn, missing } from './known.js';

/** Where the listeners are unless the operator chose other addresses. */
const DEFAULT = { api: 'http://127.0.0.1:8080', operators: 'http://127.0.0.1:9090' };

/** The longest answer that is shown in full, in characters. */
const LONGEST = 200_000;

/** Returns the headers that say who calls. There are no accounts yet; a bearer token will be entered and returned here. @returns {Record<string, string>} */
const credentials = () => ({});

/**
 * @typedef {{method: string, url: string, headers: Record<string, string>, body: string}} Call
 */

/** Lets the reader change and send the examples of a page. @param {HTMLFormElement[]} forms */
export async function enable(forms) {
  const examples = forms.map((form) => new Example(form));
  const refill = (sent) => examples.forEach((example) => example !== sent && example.fill());
  for (const example of examples) example.enable(refill);
  refill(null);
  if (operators) return;
  const all = examples.map((example) => example.text).join('\n');
  for (const find of [findEvent, findSeats]) {
    await find(all);
    refill(null);
  }
}

class Example {
  /** @param {HTMLFormElement} form */
  constructor(form) {
    this.form = form;
    this.method = form.querySelector('.method').textContent;
    this.fields = [...form.querySelectorAll('textarea, input')].map((field) => /** @type {HTMLInputElement} */ (field));
    this.first = this.fields.map((field) => field.value);
    this.text = this.first.join('\n');
    this.here = this.first[0].startsWith('/v1/') !== operators;
  }

  /** @param {(sent: Example|null) => void} refill  fills in the examples with what is known, except one */
  enable(refill) {
    const { send, command } = /** @type {Record<string, HTMLButtonElement>} */ (/** @type {unknown} */ (this.form.elements));
    command.disabled = false;
    command.onclick = async () => {
      const text = curl(this.call());
      if (!(await copy(text))) {
        this.show('', 'Copy this command', undefined, text);
        return;
      }
      command.textContent = 'Copied';
      setTimeout(() => (command.textContent = 'Copy as curl'), 1500);
    };
    send.disabled = !this.here;
    for (const field of this.fields) {
      field.addEventListener('input', () => (field.dataset.own = 'yes'));
      field.addEventListener('keydown', (event) => {
        if (event.key === 'Enter' && (event.ctrlKey || event.metaKey || field.name !== 'body')) {
          event.preventDefault();
          this.form.requestSubmit(send);
        }
      });
    }
    this.form.onsubmit = async (event) => {
      event.preventDefault();
      send.disabled = true;
      await this.send();
      send.disabled = false;
      refill(this);
    };
  }

  /** Fills in what is known, except where the reader has written something. What is new gets an idempotency key of its own. */
  fill() {
    const other = `Only for ${operators ? '--listen' : '--admin-listen'}, which also serves these pages`;
    const [words, url] = this.here ? missing(this.text) ?? [] : [other];
    const hint = this.form.querySelector('a');
    hint.hidden = !words;
    hint.textContent = words ?? '';
    if (url) hint.setAttribute('href', BASE + url);
    const filled = this.fields.map(({ name }, i) => (name === 'Admission-Token' ? admission() : fill(this.first[i])));
    if (filled.join() === this.filled) return;
    this.filled = filled.join();
    this.fields.forEach((field, i) => {
      if (field.dataset.own) return;
      if (field.name === 'Idempotency-Key' && filled[i]) filled[i] += `-${Math.random().toString(36).slice(2, 8)}`;
      field.value = filled[i];
    });
  }

  /** @returns {Call} */
  call() {
    const [path, ...others] = this.fields;
    const headers = credentials();
    let body = '';
    for (const field of others) {
      if (field.name === 'body') body = field.value;
      else if (field.value) headers[field.name] = field.value;
    }
    if (body && !isJSON(body)) headers['Content-Type'] = 'text/csv';
    const server = this.here ? location.origin + BASE : DEFAULT[operators ? 'api' : 'operators'];
    const url = new URL(`${server}/${path.value.trim().replace(/^\/+/, '')}`); // whatever stands behind the slash, this is a URL
    return { method: this.method, url: url.href, headers, body };
  }

  async send() {
    const { method, url, headers, body } = this.call();
    const began = performance.now();
    let answer, text;
    try {
      answer = await fetch(url, { method, headers: body ? { 'Content-Type': 'application/json', ...headers } : headers, body: body || undefined, cache: 'no-store' });
      text = await answer.text();
    } catch (error) {
      this.show('bad', `No response: ${error.message}`);
      return;
    }
    const took = performance.now() - began;
    let value;
    try {
      value = JSON.parse(text);
    } catch {
      // shown as it is
    }
    learn(method, new URL(url).pathname.slice(BASE.length), value);
    if (value?.code === 'seats_unavailable') {
      await findSeats(this.text);
      this.fill();
    }
    const shown = value === undefined || text.length > LONGEST ? text : pretty(value);
    this.show(answer.ok ? 'good' : 'bad', `${answer.status} ${answer.statusText}`, took, shown, value?.help);
  }

  /** @param {string} kind @param {string} status @param {number} [took]  milliseconds @param {string} [text] @param {string} [help]  an address */
  show(kind, status, took, text, help) {
    const line = element('p', `status ${kind}`, element('b', '', status.trim()));
    if (took !== undefined) line.append(` in ${took < 10 ? took.toFixed(1) : Math.round(took)} ms`);
    if (help) {
      const link = element('a', '', 'What to do');
      link.setAttribute('href', help);
      line.append(' · ', link);
    }
    const parts = [line];
    if (text) {
      const code = element('code', '', text.length > LONGEST ? `${text.slice(0, LONGEST)}\n… ${text.length - LONGEST} characters more` : text);
      colour(code, 'json');
      parts.push(element('pre', '', code));
    }
    this.form.nextElementSibling.replaceChildren(...parts);
  }
}

/** @param {string} tag @param {string} classes @param {...(string|Node)} children */
function element(tag, classes, ...children) {
  const made = document.createElement(tag);
  made.className = classes;
  made.append(...children);
  return made;
}

/** @param {string} text */
function isJSON(text) {
  return /^\s*[{[]/.test(text);
}

/** Returns a command that makes the call, for a shell as POSIX has it. @param {Call} call */
export function curl({ method, url, headers, body }) {
  const quoted = (text) => (/^[\w./:=-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`);
  const parts = ['curl'];
  if (method !== (body ? 'POST' : 'GET')) parts.push(`-X ${method}`);
  parts.push(quoted(url.replace(/[[\]{}]/g, encodeURIComponent))); // curl would take them for a pattern
  for (const [name, value] of Object.entries(headers)) parts.push(`-H ${quoted(`${name}: ${value}`)}`);
  if (body) parts.push(`${isJSON(body) ? '-d' : '--data-binary'} ${quoted(body)}`);
  return parts.join(' ');
}
