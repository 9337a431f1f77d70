// Counts what a person does in the designer. Every input is one of the browser's own mouse and key events.
import assert from 'node:assert/strict';

/** @typedef {import('./designer.js').Place} Place */

/** More stops of the Tab key than the designer has. */
const MOST_TABS = 80;

/** A click, a drag, a shortcut, choosing an option and filling in a field are one action each. */
export class Actions {
  /** What has been done, in order. @type {string[]} */
  done = [];

  /** @param {import('./designer.js').Designer} designer */
  constructor(designer) {
    this.designer = designer;
    this.page = designer.page;
  }

  /** @param {string} what @param {() => Promise<unknown>} act */
  async #count(what, act) {
    this.done.push(what);
    await act();
  }

  /** @param {string} label */
  #field(label) {
    return this.page.getByLabel(label, { exact: true }).and(this.page.locator('input, select'));
  }

  /** @param {'button'|'checkbox'|'link'|'tab'} role @param {string} name */
  click(role, name) {
    return this.#count(`click ${name}`, () => this.page.getByRole(role, { name, exact: true }).last().click());
  }

  /** @param {Place} place */
  clickAt(place) {
    return this.#count(`click at ${place}`, () => this.designer.click(place));
  }

  /** @param {Place} from @param {Place} to */
  drag(from, to) {
    return this.#count(`drag from ${from} to ${to}`, () => this.designer.drag(from, to));
  }

  /** Presses a key wherever the focus is. @param {string} key  such as Control+z */
  key(key) {
    return this.#count(`press ${key}`, () => this.page.keyboard.press(key));
  }

  /** Clicks into each field, and types over its text. @param {Record<string, string|number>} values  by label */
  async fill(values) {
    for (const [label, value] of Object.entries(values)) {
      await this.#count(`fill in ${label}`, async () => {
        await this.#field(label).click({ clickCount: 3 });
        await this.page.keyboard.type(String(value));
      });
    }
  }

  /** Opens a list, and chooses an option by its first letters. @param {string} label @param {string} option */
  choose(label, option) {
    return this.#count(`choose ${option}`, async () => {
      await this.#field(label).click();
      await this.page.keyboard.type(option);
      await this.page.keyboard.press('Enter');
      await this.#field(label).locator('option:checked').filter({ hasText: option }).waitFor({ state: 'attached' });
    });
  }

  /** Presses Tab until a control has the focus. @param {import('./index.js').Locator} control @param {'Tab'|'Shift+Tab'} [key] */
  async tabTo(control, key = 'Tab') {
    const element = await control.elementHandle();
    for (let i = 0; !(await element.evaluate((own) => own === document.activeElement)); i++) {
      assert.ok(i < MOST_TABS, `the Tab key does not reach ${control}`);
      await this.key(key);
    }
  }

  /** Types over the text of the field that has the focus. In a list, that chooses an option. @param {string} text */
  type(text) {
    return this.#count(`type ${text}`, () => this.page.keyboard.type(text));
  }
}
