/** Which events a list shows, and what it says about their sale. */
import { isOver, isStandalone } from '../event/sale.js';

/** @typedef {import('../usher.js').EventInfo} EventInfo */

export const DAY = 86_400_000;
/** An event stays in a venue's list for this long after its time, for those who come late. Milliseconds. */
const RUNNING_MS = 6 * 3_600_000;

/** Returns the first date that may not be over yet in some time zone. */
export const earliestDate = () => new Date(Date.now() - 2 * DAY).toISOString().slice(0, 10);

/** Staff who are signed in get unpublished events too, but must see what the public sees. @param {EventInfo} event @param {number} now  unix milliseconds */
export function isComing(event, now) {
  return !event.unpublished && !isStandalone(event) && Date.parse(event.starts_at) + (event.show_time ? RUNNING_MS : DAY) > now;
}

/** Returns the state of a sale as Sale names it, from the event alone. @param {EventInfo} event @param {number} now */
export function saleOf(event, now) {
  const { status, onsale_at, seats, areas = [] } = event;
  if (status === 'cancelled') return 'cancelled';
  if (isOver(event, now)) return 'over';
  if (Date.parse(onsale_at) > now) return 'before';
  if (seats.available > 0 || areas.some((area) => area.free > 0)) return 'open';
  return seats.held + seats.booked > 0 || areas.length > 0 ? 'out' : 'nothing';
}
