import { button, dialog } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { withAddress } from './forms.js';

/** Returns the row in which a guest leaves a shared computer; null for other visitors. @param {import('../elements/visit.js').Visit} visit */
export function signOut(visit) {
  const { guest, words } = visit;
  if (!guest?.holderId) return null;
  const title = words.text(guest.email ? 'guest.sign_out' : 'guest.forget');
  const ask = () => askToForget(visit.o.frame(), words, title, () => visit.signOut());
  return h('div.account', {}, guest.email && h('span.hint', {}, ...withAddress(words, 'guest.signed_in', guest.email)), button('link', 'sign-out', title, ask));
}

/** Warns first: the browser may have the only copy of a ticket. @param {HTMLElement} frame @param {import('../texts/words.js').Words} words @param {string} title @param {() => void} forget */
export function askToForget(frame, words, title, forget) {
  const box = dialog(frame, words, title, h('p', {}, words.text('guest.forget_warning')), h('div.actions', {},
    button('primary', 'keep', words.text('cancel.keep'), () => box.close()),
    button('quiet.danger', 'confirm', title, forget)));
}
