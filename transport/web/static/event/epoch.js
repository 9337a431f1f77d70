/**
 * Reports whether two epochs of an event have the same chart and history, so that a page can go on without loading the event again.
 * A cancellation changes only an epoch's first byte.
 *
 * @param {string} a
 * @param {string} b
 */
export const isSameSale = (a, b) => a.slice(2) === b.slice(2);
