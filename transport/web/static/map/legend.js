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
  const common = range.notes(words);
  const category = ({ label, color }, c) => {
    const span = range.ofCategory[c];
    if (!span) return null;
    const swatch = h('span.mark', { 'aria-hidden': 'true' });
    swatch.style.backgroundColor = color;
    const notes = words.list(words.priceNotes(span.lowest).filter((note) => !common.includes(note)));
    return h('li', {}, swatch, h('bdi', {}, label), span.priced && h('b', {}, span.low < span.high ? words.text('filter.from', { low: money(span.low) }) : money(span.low)), notes && h('small', {}, notes));
  };
  const state = (name) => h(`li.state.is-${name}`, {}, h(`span.mark.${name}`, { 'aria-hidden': 'true' }), words.text(`legend.${name}`));
  const wheelchair = button('find', 'wheelchair', words.text('legend.accessible'), findWheelchair, { title: words.text('legend.find_accessible') });
  wheelchair.prepend(h('span.access', {}, icon('wheelchair')));
  const categories = chart.categories.map(category).filter(Boolean);
  const withFees = range.ofCategory.some(({ lowest }) => lowest?.fees > lowest?.perOrder);
  if (withFees) categories.at(-1).append(h('span.state', {}, words.text('legend.with_fees')));
  // The common notes have a line of their own, because the end of the list is out of sight on a phone.
  host.replaceChildren(common.length > 0 ? h('p', {}, words.text('legend.prices', { notes: words.facts(common) })) : '', h('ul', {},
    ...categories,
    flags & ACCESSIBLE && h('li', {}, wheelchair),
    state('held'), state('booked'), state('blocked'), state('selected'),
    flags & COMPANION && state('companion'), flags & RESTRICTED && state('restricted')));
}
