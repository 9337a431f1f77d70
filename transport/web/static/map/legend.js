import { button, icon } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { ACCESSIBLE, COMPANION, RESTRICTED } from '../event/chart.js';

/**
 * Shows what colours and shapes mean, with prices. Lists only what this chart and event have.
 *
 * @param {HTMLElement} host
 * @param {import('./floor.js').Sale} sale
 * @param {() => void} findWheelchair  shows the next wheelchair places
 */
export function legend(host, { chart, range, words }, findWheelchair) {
  let flags = 0;
  for (let i = 0; i < chart.n; i++) flags |= chart.flags[i];
  const money = (amount) => words.money({ amount, currency: range.currency });
  const category = ({ label, color }, c) => {
    const span = range.ofCategory[c];
    if (!span) return null;
    const swatch = h('span.mark', { 'aria-hidden': 'true' });
    swatch.style.backgroundColor = color;
    return h('li', {}, swatch, h('bdi', {}, label), span.priced && h('b', {}, span.low < span.high ? words.text('filter.from', { low: money(span.low) }) : money(span.low)));
  };
  const state = (name) => h(`li.state.is-${name}`, {}, h(`span.mark.${name}`, { 'aria-hidden': 'true' }), words.text(`legend.${name}`));
  const wheelchair = button('find', 'wheelchair', words.text('legend.accessible'), findWheelchair, { title: words.text('legend.find_accessible') });
  wheelchair.prepend(h('span.access', {}, icon('wheelchair')));
  const categories = chart.categories.map(category).filter(Boolean);
  if (range.prices.hasFees) categories.at(-1)?.append(h('span.state', {}, words.text('legend.with_fees')));
  host.replaceChildren(h('ul', {},
    ...categories,
    flags & ACCESSIBLE && h('li', {}, wheelchair),
    state('held'), state('booked'), state('blocked'), state('selected'),
    flags & COMPANION && state('companion'), flags & RESTRICTED && state('restricted')));
}
