// Makes sales with the TypeScript client. sellers_test.go describes the input and the output.
import { createInterface } from 'node:readline';
import { Backend, UsherError } from '../../../../transport/web/backend/index.js';

const usher = new Backend({ base: process.env.USHER_SERVER ?? '', key: process.env.SHOP_SECRET });

createInterface({ input: process.stdin }).on('line', async (line) => console.log(JSON.stringify(await sell(JSON.parse(line)))));

/** @param {{holder_id: string, event_id: string, seat_id: string}} order */
async function sell({ holder_id, event_id, seat_id }) {
  let hold_id = '';
  try {
    ({ hold_id } = await usher.reserve({ event_id, seat_ids: [seat_id], holder_id }));
    const paid = await usher.book({ hold_id, payment: { method: 'external', reference: holder_id } }, { headers: { 'Usher-Reason': holder_id } });
    return 'booked_at' in paid ? { holder_id, hold_id, booking_id: paid.booking_id } : { holder_id, hold_id, error: 'the payment is pending' };
  } catch (error) {
    if (!(error instanceof UsherError)) throw error;
    return { holder_id, hold_id, code: error.code, outcome: error.outcome, error: error.message };
  }
}
