import { button } from '../elements/controls.js';
import { h } from '../elements/dom.js';

/**
 * Returns the warning that says why the selection cannot be held; null if there is nothing to say. If the server has rejected a
 * change of the hold (`changing.stuck`), the warning has buttons to undo the change or to accept higher prices.
 *
 * @param {import('./checkout.js').Checkout} checkout
 */
export function problemView({ problem, changing, voucher, words, busy }) {
  // On a phone, the closed bottom sheet hides the voucher field, so its error is repeated here.
  if (!problem && !changing.stuck) return voucher.offered && voucher.error ? h('p.notice.warn.when-closed', {}, voucher.error) : null;
  const action = (kind, key, text, onclick) => button(kind, key, words.text(text), onclick, { disabled: busy });
  return h('div.notice.warn.problem', {},
    h('p', {}, words.sentences(problem || voucher.error, changing.stuck && words.text('change.kept'))),
    changing.risen && action('link', 'reprice', 'change.accept', () => changing.accept()),
    changing.stuck && action('link', 'undo', 'change.undo', () => changing.undo()));
}
