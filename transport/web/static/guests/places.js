/** The places that this browser has stored in an event's waiting room, and how they follow a guest who becomes another holder. */
import { entries } from '../client/kept.js';
import { forgetOtherBuyer } from '../elements/buyer.js';
import { isStandalone } from '../event/sale.js';

/** @typedef {import('../usher.js').EventInfo} EventInfo */

/** Returns the key of the general line's place. That of a channel's line follows it after a slash. @param {EventInfo} event */
const placeKey = ({ waiting_room, series, event_id }) => `usher.queue.${waiting_room?.scope === 'series' && series ? `series/${series}` : `event/${event_id}`}`;

/** Returns the stored places, which may have ended, by their keys. @param {Storage} store @param {EventInfo} event @returns {Map<string, {ticket: string, first?: number}>} */
export function storedPlaces(store, event) {
  const general = placeKey(event);
  return new Map(entries(store, general).filter(([key, place]) => place.ticket && (key === general || key.startsWith(`${general}/`))));
}

/**
 * Gives a holder the places of an anonymous guest, and stores them as that holder's.
 *
 * @param {object} o
 * @param {import('../usher.js').Usher} o.usher  has the holder's token
 * @param {EventInfo} o.event
 * @param {string} o.holderId
 * @param {string} o.refreshToken  of the guest
 * @param {Storage} o.from  the guest's storage
 * @param {Storage} o.to    the holder's
 * @returns {Promise<boolean>} whether the holder has a place now
 */
export async function takeOverPlaces({ usher, event, holderId, refreshToken, from, to }) {
  const before = storedPlaces(from, event);
  const choices = channelEntries(from, event);
  const { items } = await usher.takeOverPlaces(event.event_id, { refresh_token: refreshToken });
  if (items.length === 0) return false;
  for (const key of before.keys()) from.removeItem(key);
  forgetOtherBuyer(to, event, holderId);
  try {
    for (const [key, value] of choices) to.setItem(key, value);
    for (const { ticket, channel } of items) {
      const key = channel ? `${placeKey(event)}/${channel}` : placeKey(event);
      to.setItem(key, JSON.stringify({ ticket, first: before.get(key)?.first }));
    }
  } catch {
    // Storage is full: joining again finds the place.
  }
  return true;
}

/** Returns what a Channel has stored: the presale's code, and the line that is shown. @param {Storage} store @param {EventInfo} event @returns {[string, string][]} */
function channelEntries(store, { series, event_id }) {
  const prefix = `usher.channel.${series ? `series/${series}` : event_id}.`;
  const keys = Array.from({ length: store.length }, (_, i) => store.key(i));
  return keys.filter((key) => key.startsWith(prefix)).map((key) => [key, store.getItem(key)]);
}

/**
 * Ends places that nobody can use any more, so that they keep nobody waiting. If that fails, they expire. A standalone room's
 * ticket may belong to a site's own session, and is left alone.
 *
 * @param {import('../usher.js').Usher} usher @param {EventInfo} event @param {Iterable<{ticket: string}>} places
 */
export async function leavePlaces(usher, event, places) {
  if (!isStandalone(event)) await Promise.allSettled([...places].map(({ ticket }) => usher.leaveQueue(ticket, { attempts: 2 })));
}
