import { fold } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { AddressField, form, withAddress } from './forms.js';

/**
 * Returns "Find my tickets", a row that opens to its form. The server does not tell whether an address has any orders.
 *
 * @param {import('../usher.js').Usher} usher @param {import('../texts/words.js').Words} words @param {string} venueId @param {boolean} [open]
 */
export function findTickets(usher, words, venueId, open = false) {
  const address = new AddressField(words, 'find-email');
  const result = h('div', { role: 'status' });
  const submit = () => {
    const email = address.read();
    result.replaceChildren();
    if (!email) return;
    address.send(async () => {
      await usher.sendOrderLinks(venueId, { email, language: words.lang });
      result.replaceChildren(h('p.notice.good', {}, ...withAddress(words, 'find.sent', email)));
      result.scrollIntoView({ block: 'nearest' });
    });
  };
  return fold('find-tickets', 'find-open', words.text('find.title'), { open },
    h('div.stack', {}, form('find-send', words.text('find.send'), submit, h('p.hint', {}, words.text('find.hint')), address.element), result));
}
