import { segment } from './http.js';

/** How many tickets a chunk of the draw covers. */
const CHUNK = 1024;
const DIGITS = '0123456789abcdefghjkmnpqrstvwxyz';

/**
 * Returns where the published draw has a ticket's place; null if it cannot have it.
 *
 * @param {import('./progress.js').Progress} doc @param {import('./queue.js').Place} place  in the lobby
 * @returns {{path: string, offset: number}|null} `offset`: in bytes
 */
export function chunkOf({ draw_id, epoch, nights }, place) {
  const digits = /^tick_.{6}(.{7}).{16}$/.exec(place.ticket)?.[1];
  if (!digits || !draw_id || place.epoch !== epoch) return null; // after a restore, the ticket's number may be somebody else's
  const index = (([...digits].reduce((n, digit) => 32 * n + DIGITS.indexOf(digit), 0) / 2) >>> 0) - 1;
  return { path: `/v1/events/${segment(nights[0].event_id)}/room/draw/${segment(draw_id)}/${Math.floor(index / CHUNK)}`, offset: 4 * (index % CHUNK) };
}
