/** Decides whether the queue or the checkout leads. Whichever does must say what the other would have: see onsale/queuepanel.js. */

/** @typedef {import('../elements/visit.js').Visit} Visit */

/** Reports whether the buyer still needs an admission. The queue is then shown instead of the basket. @param {Visit} visit */
export function waitsForTurn({ checkout: c, room, waitlist }) {
  if (c.phase !== 'choosing') return false;
  if (room?.expectsHold) return true;
  if (waitlist?.leads && !room?.queue.waits) return false; // the waiting list needs no turn
  return !c.isOpen() && c.sale.state !== 'cancelled';
}

/** Returns the checkout's warning if the queue shows it, such as that of a card that was declined after the turn. @param {Visit} visit */
export function displacedNotice(visit) {
  const notice = visit.checkout?.notice;
  return notice?.kind === 'warn' && !notice.intent && visit.has('checkout') && waitsForTurn(visit) ? notice : null;
}
