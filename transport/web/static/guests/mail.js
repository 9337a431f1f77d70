/**
 * @typedef {object} Mail
 * @property {boolean} enabled  whether any buyers of the event get mail. Only then is the server sure to know the fields for it
 * @property {boolean} toBuyer  whether this buyer does
 */

/** @type {Mail} */
export const NO_MAIL = { enabled: false, toBuyer: false };

/** Reports whether the server sends mail. @param {import('../usher.js').Usher} usher */
export const sendsMail = (usher) => usher.mailStatus().then(({ enabled }) => enabled, () => false);

/** Finds out who gets mail. It makes no request for an event that has not opted in. @param {import('../usher.js').Usher} usher @param {import('../usher.js').EventInfo} event @param {boolean} isGuest @returns {Promise<Mail>} */
export async function mailAt(usher, { guest_checkout, mail_to, waiting_room }, isGuest) {
  if (waiting_room?.standalone) return NO_MAIL; // all mail but a guest's code is about tickets
  const enabled = Boolean(guest_checkout || mail_to) && mail_to !== 'nobody' && (await sendsMail(usher));
  return { enabled, toBuyer: enabled && (isGuest || mail_to === 'everyone') };
}
