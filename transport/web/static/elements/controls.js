/** The icons and controls that all views are built from. base.css has their styles. */
import { h } from './dom.js';

const RING = 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18';

/** Paths on a grid of 24 × 24, which are stroked and not filled. */
export const ICONS = {
  plus: 'M12 5v14M5 12h14',
  minus: 'M5 12h14',
  close: 'M6 6l12 12M18 6 6 18',
  check: 'm5 12.5 4.5 4.5L19 7.5',
  up: 'm6 15 6-6 6 6',
  down: 'm6 9 6 6 6-6',
  next: 'm9 6 6 6-6 6',
  back: 'm15 6-6 6 6 6',
  clock: `${RING}m0 4v5l3 2`,
  info: `${RING}m0 8v5m0-8.2v.1`,
  ticket: 'M3 6h18v4a2 2 0 0 0 0 4v4H3v-4a2 2 0 0 0 0-4zm12 3v1m0 4v1',
  tag: 'M3 4h8l10 10-7 7L3 11zm4.5 4v.1',
  star: 'm12 3 2.4 6.6L21 12l-6.6 2.4L12 21l-2.4-6.6L3 12l6.6-2.4z',
  calendar: 'M4 5h16v15H4zm0 5h16M8 3v4m8-4v4',
  list: 'M9 6h11M9 12h11M9 18h11M4 6h.1M4 12h.1M4 18h.1',
  filter: 'M4 7h16M7 12h10m-7 5h4',
  fit: 'M4 9V4h5m6 0h5v5m0 6v5h-5m-6 0H4v-5',
  flame: 'M12 3c1 4 6 6 6 12a6 6 0 0 1-12 0c0-2 1-4 2.5-5 0 2 1 3 2 3-1-4 0-7 1.5-10',
  print: 'M7 8V3h10v5M7 17H4V8h16v9h-3M7 13h10v8H7z',
  wheelchair: 'M10 3a1 1 0 1 0 0 2 1 1 0 0 0 0-2m0 5v6h6l3 6 2-1M10 10h5m-8.5 1a5.2 5.2 0 1 0 7.5 6.5',
};

/** @typedef {keyof typeof ICONS} IconName */

/** Makes an SVG element. @param {string} tag @param {Record<string, string>} attributes @param {...Node} children */
export function svg(tag, attributes, ...children) {
  const node = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.append(...children);
  return node;
}

/** Returns an icon in the colour and size of the text. Screen readers skip it. @param {IconName} name */
export function icon(name) {
  return svg('svg', { class: `icon icon-${name}`, viewBox: '0 0 24 24', 'aria-hidden': 'true' }, svg('path', { d: ICONS[name] }));
}

/**
 * @param {string} kind  `primary`, `quiet`, `chip` or `link`, and more classes after dots: `link.danger`
 * @param {string} key  its data-key, by which it keeps the focus when its view is rebuilt
 * @param {string} text
 * @param {(event: MouseEvent) => unknown} onclick
 * @param {{icon?: IconName} & Record<string, unknown>} [more]  an icon before the text, and props for h()
 * @returns {HTMLButtonElement}
 */
export function button(kind, key, text, onclick, { icon: name, ...props } = {}) {
  return h(/** @type {'button'} */ (`button.${kind}`), { type: 'button', 'data-key': key, onclick, ...props }, name && icon(name), text);
}

/** Returns a round button that has only an icon. @param {IconName} name @param {string} key @param {string} label @param {(event: MouseEvent) => unknown} onclick @param {Record<string, unknown>} [props] */
export function iconButton(name, key, label, onclick, props) {
  return button('icon-button', key, '', onclick, { icon: name, 'aria-label': label, ...props });
}

/**
 * Returns a number between a minus and a plus, whose keys are `KEY-fewer` and `KEY-more`. It keeps no state: `set` must rebuild it.
 *
 * @param {object} o
 * @param {string} o.key
 * @param {string} o.label  what is counted
 * @param {number} o.value
 * @param {string} [o.text]  shown in place of the value
 * @param {number} [o.min]
 * @param {number} o.max
 * @param {(value: number) => void} o.set
 * @param {import('../texts/words.js').Words} o.words
 */
export function stepper({ key, label, value, min = 0, max, set, words, text = words.number(value) }) {
  const step = (way, name, to) => button('step', `${key}-${way}`, '', () => set(to), { icon: name, 'aria-label': words.text(`control.${way}`, { what: label }), disabled: to < min || to > max });
  return h('span.stepper', { role: 'group', 'aria-label': label }, step('fewer', 'minus', value - 1), h('output', { id: key }, text), step('more', 'plus', value + 1));
}

/** @param {string} key @param {[value: string, text: string][]} options @param {string} value @param {(value: string) => void} set @param {Record<string, unknown>} [props] */
export function select(key, options, value, set, props) {
  return h('select', { 'data-key': key, onchange: (e) => set(e.target.value), ...props }, ...options.map(([v, text]) => h('option', { value: v, selected: v === value }, text)));
}

/** @param {string} key @param {string|Node} label @param {boolean} checked @param {(checked: boolean) => void} set @param {Record<string, unknown>} [props]  of the input */
export function checkbox(key, label, checked, set, props) {
  return h('label.check', {}, h('input', { type: 'checkbox', 'data-key': key, checked, onchange: (e) => set(e.target.checked), ...props }), h('span', {}, label));
}

/** Returns a control under its label. @param {string} label @param {HTMLElement} control @param {...(Node|false|null|undefined)} below  a `small`, or a `span.error` */
export function field(label, control, ...below) {
  return h('label.field', {}, h('span', {}, label), control, ...below);
}

/** Returns a row that opens to show its content. @param {string} kind  a class @param {string} key @param {string} title @param {Record<string, unknown>} props  of the `details` @param {...(Node|string|false|null|undefined)} content */
export function fold(kind, key, title, props, ...content) {
  return h(/** @type {'details'} */ (`details.fold.${kind}`), props, h('summary', { 'data-key': key }, title, icon('down')), ...content);
}

/**
 * Opens a modal dialog in `parent`. It removes itself when it is closed: by its button, by Escape, or by a click beside it.
 *
 * @param {HTMLElement} parent @param {import('../texts/words.js').Words} words @param {string} title @param {...(Node|false|null|undefined)} content
 */
export function dialog(parent, words, title, ...content) {
  const closeIfBeside = ({ target, clientX: x, clientY: y }) => {
    const { left, right, top, bottom } = box.getBoundingClientRect();
    if (target === box && (x < left || x > right || y < top || y > bottom)) box.close();
  };
  const box = h('dialog.dialog', { 'aria-label': title, onclose: () => box.remove(), onclick: closeIfBeside },
    h('div.spread', {}, h('h2', {}, title), iconButton('close', 'close', words.text('view.close'), () => box.close())),
    h('div.stack', {}, ...content));
  parent.appendChild(box).showModal();
  return box;
}
