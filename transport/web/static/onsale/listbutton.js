import { button, dialog } from '../elements/controls.js';
import { h } from '../elements/dom.js';
import { AddressField, form } from '../guests/forms.js';

/**
 * Returns the button that puts the request of the buyer's place on the waiting list; null if that is not possible. It takes one tap,
 * unless the offer needs an address, or the buyer wants other nights, which have their own lists.
 *
 * @param {import('../elements/visit.js').Visit} visit @param {string} kind
 */
export function listButton({ waitlist, room, checkout, channel, event, words, mail, guest, o }, kind) {
  const { request, events } = room.queue.place;
  const isWanted = (night) => events?.includes(night.event_id) ?? true;
  const others = room.nights.filter((night) => night.event_id !== event.event_id && isWanted(night));
  const canJoin = () => waitlist.joinable && isWanted(event);
  if (!request || !waitlist || !(others.length > 0 ? waitlist.joinable || waitlist.list.waits : canJoin())) return null;
  const title = words.text('request.to_list');
  const join = (email) => {
    waitlist.list.invitation ??= room.given.invitation ?? null;
    waitlist.list.join({ ...(room.queue.place?.request ?? request), ...(mail.toBuyer && email && { email }) });
  };
  const ask = (address) => {
    const submit = () => {
      const email = address ? address.read() : room.given.email;
      if (email === null) return;
      box.close();
      join(email);
    };
    const link = (night) => h('p', {}, button('link', 'list-night', words.event(night), () => {
      box.close();
      channel.chooseNight(night.event_id);
    }));
    const box = dialog(o.frame(), words, words.text('waitlist.title'),
      canJoin() && form('list-join', title, submit, h('p', {}, words.event(event)), address && address.element),
      others.length > 0 && h('div', {}, h('p.hint', {}, words.text('request.other_lists')), ...others.map(link)));
  };
  return button(kind, 'request-list', title, () => {
    const address = mail.toBuyer && !room.given.email && new AddressField(words, 'list-email', '', Boolean(guest));
    if (address || others.length > 0) ask(address);
    else join(room.given.email);
  }, { disabled: checkout.busy });
}
