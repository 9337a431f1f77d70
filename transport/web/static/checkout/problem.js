import { button } from '../elements/controls.js';
import { h } from '../elements/dom.js';

/** Returns why the selection cannot be held as it is, with the ways out of a change that is stuck; null if it can. @param {import('./checkout.js').Checkout} checkout */
export function problemView({ problem, changing, voucher, words, busy }) {
  // A closed sheet hides the voucher's field with its error.
  if (!problem && !changing.stuck) return voucher.offered && voucher.error ? h('p.notice.warn.when-closed', {}, voucher.error) : null;
  const action = (kind, key, text, onclick) => button(kind, key, words.text(text), onclick, { disabled: busy });
  return h('div.notice.warn.problem', {},
    h('p', {}, words.sentences(problem || voucher.error, changing.stuck && words.text('change.kept'))),
    changing.risen && action('link', 'reprice', 'change.accept', () => changing.accept()),
    changing.stuck && action('link', 'undo', 'change.undo', () => changing.undo()));
}
