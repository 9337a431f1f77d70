import { button } from './controls.js';
import { h } from './dom.js';

/**
 * Returns the sign-in control for a visitor without a valid token: a link to the page's `login-url`, or else a button that gets a new
 * token. It returns null if the visitor may already buy, or if this page has no means of getting a token.
 *
 * @param {import('./visit.js').Visit} visit
 */
export function signIn({ visitor, guest, words, o }) {
  if (visitor.mayBuy) return null;
  if (guest) return button('primary', 'sign-in', words.text('sale.try_again'), o.renew);
  if (/^https?:$/.test(protocolOf(o.loginUrl))) return h('a.primary', { href: o.loginUrl, 'data-key': 'sign-in' }, words.text('sale.sign_in'));
  if (typeof o.token?.() === 'function') return button('primary', 'sign-in', words.text('sale.try_again'), o.renew);
  // A shop that embeds the token in its HTML issues a fresh one on reload. `o.base` is '' if the page is served from Usher's root.
  return visitor.state === 'ended' && o.base ? button('primary', 'sign-in', words.text('sale.reload'), () => location.reload()) : null;
}

/** @param {string} [url] */
function protocolOf(url) {
  try {
    return url ? new URL(url, location.href).protocol : '';
  } catch {
    return '';
  }
}
