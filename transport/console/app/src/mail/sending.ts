import { call } from '../api/client';
import { useRecent } from '../api/recent';

/** Reports whether the server sends mail; undefined while that is unknown. */
export const useMailEnabled = () => useRecent('mail', () => call('GET', '/v1/mail')).value?.enabled;

export async function readMail(booking_id: string, signal?: AbortSignal) {
  return (await call('GET', '/v1/bookings/{booking_id}/mail', { path: { booking_id }, query: { consistency: 'linearizable' }, signal })).items;
}

export const sendTickets = (booking_id: string, idempotencyKey: string) => call('POST', '/v1/bookings/{booking_id}/mail', { path: { booking_id }, idempotencyKey });

/** Sends the tickets of an order that is new or has a new address, unless the server does that by itself. */
export async function sendUnlessAutomatic(bookingId: string, idempotencyKey: string): Promise<void> {
  const last = (await readMail(bookingId)).at(-1);
  if (last?.status !== 'queued' && !last?.to) await sendTickets(bookingId, idempotencyKey); // only messages to the present address have `to`
}
