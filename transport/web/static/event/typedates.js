import { every } from '../elements/dom.js';

/** How far behind the server the page's clock may be, in milliseconds. It is the device's until the buyer has a hold or is in a queue. */
const CLOCK_ERROR_MS = 3_600_000;

/**
 * Reads the event again around the start or the end of a ticket type without a cap, which no message reports. The clock only says when
 * to ask. It is checked each second, because a timeout cannot be longer than 24 days.
 *
 * @param {{event: import('../usher.js').EventInfo, clock: import('./clock.js').ServerClock, signal: AbortSignal}} visit
 * @param {() => boolean} wanted  whether anyone needs to know now
 * @param {() => unknown} ask
 */
export function followTypeDates({ event, clock, signal }, wanted, ask) {
  const spread = 1 + Math.random();
  let seconds = 0; // since the last read
  every(() => {
    const dates = Object.entries(event.ticket_type_states ?? {}).map(([type, { status }]) => {
      const { from, until, tickets } = event.ticket_type_info[type];
      return (!tickets && Date.parse({ upcoming: from, on_sale: until }[status])) || Infinity;
    });
    const overdue = clock.now() - Math.min(...dates);
    const pause = overdue < 0 ? 30 : Math.min(1 + overdue / 4000, 30); // a cache may be behind, or the clock ahead
    if (++seconds < pause * spread || overdue < -CLOCK_ERROR_MS || !wanted()) return;
    seconds = 0;
    ask();
  }, 1000, signal);
}
