/**
 * Returns the stage of a buyer's purchase, from the status of the hold and of its newest payment:
 *
 *     held → paying → booked
 *       ↑_failed_|  |→ declined              the seats went back on sale
 *       ↑_refused|  |                        declined, and the event lets the buyer keep the seats
 *                   |→ late → booked         the hold ended before the payment did
 *                          |→ returning → returned
 *
 * @typedef {"held"|"failed"|"refused"|"paying"|"booked"|"declined"|"late"|"returning"|"returned"|"released"|"expired"} Stage
 *
 * @param {{status: string, payment?: {status: string}}} hold  from a call or from a live message
 * @returns {Stage}
 */
export function stageOf({ status, payment }) {
  const paid = payment?.status;
  if (status === 'booked' || paid === 'succeeded') return 'booked';
  if (status === 'held' && paid === 'declined') return 'refused';
  if (status === 'held') return paid === 'failed' ? 'failed' : 'held';
  if (status === 'paying') return 'paying';
  if (paid === 'declined' || paid === 'returning' || paid === 'returned') return paid;
  if (paid === 'pending' || paid === 'late') return 'late'; // the hold is over, the payment is not
  return status === 'released' ? 'released' : 'expired';
}

/** The stages that can still change: the hold stands, or its payment is not finished. @type {Set<Stage>} */
export const OPEN = new Set(['held', 'failed', 'refused', 'paying', 'late', 'returning']);
