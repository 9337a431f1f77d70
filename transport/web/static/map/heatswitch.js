import { button } from '../elements/controls.js';
import { h } from '../elements/dom.js';

const STORAGE_KEY = 'usher.heat';

/** The button that toggles the heat map (how contested seats are), and its legend. While it is off, the server sends no heat. */
export class HeatSwitch {
  /**
   * @param {HTMLElement} host
   * @param {object} o
   * @param {import('../texts/words.js').Words} o.words
   * @param {(on: boolean) => void} o.onSwitch
   * @param {Storage} [o.store]
   */
  constructor(host, { words, onSwitch, store }) {
    this.onSwitch = onSwitch;
    this.store = store;
    this.words = words;
    this.button = button('chip', 'heat', words.text('heat.button'), () => this.set(!this.on), { icon: 'flame', id: 'heat', 'aria-pressed': 'false', title: words.text('heat.help') });
    this.viewers = h('span.viewers');
    const steps = Array.from({ length: 7 }, (_, k) => h(`i.heat-${k + 1}`));
    const other = (kind, key) => h('span.heat-other', {}, h(`span.mark.${kind}`, { 'aria-hidden': 'true' }), words.text(key));
    this.scale = h('div.heat-scale', { hidden: true },
      h('span.heat-steps', { 'aria-hidden': 'true' }, ...steps), h('span', {}, words.text('heat.quiet')), h('span', {}, words.text('heat.contested')),
      other('calm', 'heat.nobody'), other('booked', 'legend.booked'), this.viewers);
    host.replaceChildren(this.scale, this.button);
    this.on = false;
  }

  /** Restores the last setting. */
  restore() {
    let kept = null;
    try {
      kept = this.store?.getItem(STORAGE_KEY);
    } catch { /* storage is forbidden */ }
    if (kept === 'on') this.set(true);
  }

  set(on) {
    this.on = on;
    this.button.setAttribute('aria-pressed', String(on));
    this.scale.hidden = !on;
    this.show(0);
    try {
      this.store?.setItem(STORAGE_KEY, on ? 'on' : 'off');
    } catch { /* storage is forbidden */ }
    this.onSwitch(on);
  }

  /** @param {number} viewers */
  show(viewers) {
    this.viewers.textContent = viewers > 0 ? this.words.text('heat.viewers', { count: viewers }) : '';
  }
}
