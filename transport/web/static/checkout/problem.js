import { button } from '../elements/controls.js';
import { h } from '../elements/dom.js';

/** Returns why the selection cannot be held as it is, with the ways out of a change that is stuck; null if it can. @param {import('./checkout.js').Checkout} checkout */
export function problemView({ problem, changing, words, busy }) {
  if (!problem && !changing.stuck) return null;
  const action = (kind, key, text, onclick) => button(kind, key, words.text(text), onclick, { disabled: busy });
  return h('div.notice.warn.problem', {},
    h('p', {}, words.sentences(problem, changing.stuck && words.text('change.kept'))),
    changing.risen && action('link', 'reprice', 'change.accept', () => changing.accept()),
    changing.stuck && action('link', 'undo', 'change.undo', () => changing.undo()));
}
