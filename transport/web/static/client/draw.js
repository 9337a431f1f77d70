import { segment } from './http.js';

/** How many tickets a chunk of the draw covers. */
const TICKETS_PER_CHUNK = 1024;
const BASE32_DIGITS = '0123456789abcdefghjkmnpqrstvwxyz';

/**
 * Returns where to read a queue ticket's place in line; null if the draw has none for it. The server publishes the result of a
 * waiting room's draw in cacheable chunks, with 4 bytes for each ticket, in the order of the tickets' numbers.
 *
 * @param {import('./progress.js').Progress} doc @param {import('./queue.js').Place} place  in the lobby
 * @returns {{path: string, offset: number}|null} `offset`: in bytes
 */
export function chunkOf({ draw_id, epoch, nights }, place) {
  const digits = /^tick_.{6}(.{7}).{16}$/.exec(place.ticket)?.[1];
  if (!digits || !draw_id || place.epoch !== epoch) return null; // after a restore, the ticket's number may be somebody else's
  // The 7 digits are 35 bits. Dropping the lowest and the two highest leaves the ticket's 32-bit number, which counts from 1.
  const index = (([...digits].reduce((n, digit) => 32 * n + BASE32_DIGITS.indexOf(digit), 0) / 2) >>> 0) - 1;
  return { path: `/v1/events/${segment(nights[0].event_id)}/room/draw/${segment(draw_id)}/${Math.floor(index / TICKETS_PER_CHUNK)}`, offset: 4 * (index % TICKETS_PER_CHUNK) };
}
