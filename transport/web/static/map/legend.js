import { ACCESSIBLE, COMPANION, RESTRICTED } from '../event/chart.js';
import { h } from '../elements/dom.js';

/** Shows what colours and shapes mean, with prices. Lists only what this chart and event have. @param {import('../texts/words.js').Words} words */
export function legend(host, chart, event, words) {
  const used = new Uint8Array(chart.categories.length);
  let flags = 0;
  for (let i = 0; i < chart.n; i++) {
    used[chart.category[i]] = 1;
    flags |= chart.flags[i];
  }
  const categories = chart.categories.map((c, k) => used[k] && category(c, words.money(event.prices?.[c.name]))).filter(Boolean);
  const state = (name) => h('li', {}, h(`span.mark.${name}`, { 'aria-hidden': 'true' }), words.text(`legend.${name}`));
  host.replaceChildren(
    h('summary', {}, words.text('legend.title')),
    h('ul', {}, ...categories,
      state('held'), state('booked'), state('blocked'), state('selected'),
      flags & ACCESSIBLE && state('accessible'), flags & COMPANION && state('companion'), flags & RESTRICTED && state('restricted')),
  );
}

function category({ label, color }, price) {
  const swatch = h('span.mark', { 'aria-hidden': 'true' });
  swatch.style.backgroundColor = color;
  return h('li', {}, swatch, h('span', {}, label), price && h('b', {}, price));
}
