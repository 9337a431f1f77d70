import { h } from './dom.js';

/** A deadline with less time left than this is highlighted, in milliseconds. */
export const HURRY = 60_000;

/** A time that runs out, and what it is for. Its owner calls tick(). */
export class Countdown {
  /**
   * @param {import('../texts/words.js').Words} words
   * @param {object} o
   * @param {string} o.text  what follows the time, such as `left to book`
   * @param {string} o.label  the same for screen readers
   * @param {() => number} o.left  milliseconds
   * @param {boolean} [o.deadline]  whether the buyer loses something at its end
   * @param {number} [o.whole]  the milliseconds of a full bar; without it there is no bar
   * @param {Node|false} [o.button]
   */
  constructor(words, o) {
    this.words = words;
    this.o = o;
    this.timer = h('span.timer', { role: 'timer', 'aria-label': o.label });
    this.fill = h('span');
    this.element = h('div.countdown', {}, this.timer, h('span', {}, o.text), o.button, o.whole > 0 && h('span.meter', { 'aria-hidden': 'true' }, this.fill));
    this.tick();
  }

  /** @returns {number} the milliseconds left */
  tick() {
    const { deadline = false, whole } = this.o;
    const left = this.o.left();
    this.timer.textContent = this.time;
    this.timer.classList.toggle('hurry', deadline && left < HURRY);
    if (whole) this.fill.style.width = `${Math.min(100, (100 * left) / whole)}%`;
    return left;
  }

  /** @returns {string} e.g. `7:59 left to book` */
  get status() {
    return `${this.time} ${this.o.text}`;
  }

  /** @returns {string} e.g. `7:59` */
  get time() {
    const left = this.o.left();
    return this.o.deadline ? this.words.deadline(left) : this.words.countdown(left);
  }
}

/** Returns the countdown until sales open. @param {import('../texts/words.js').Words} words @param {() => number} left */
export function untilSalesOpen(words, left) {
  return new Countdown(words, { text: words.text('sale.timer'), label: words.text('sale.timer_label'), left });
}
