/** What only runs and seasons need. Like onsale/onsale.js, this is a bundle of its own, with the same limits on what it imports. */
export { calendar } from './calendar.js';
export { PackageSale } from './sale.js';
export { SeasonTickets } from './tickets.js';
