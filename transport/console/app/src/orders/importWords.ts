import { t } from '../text/t';

/** The fields of docs/reference/files.md#bookings, the most used first. */
export const bookingFields = (): [string, string][] => [
  ['order_reference', t('Order number')], ['seat_id', t('Seat id')], ['section', t('Section')], ['row', t('Row')], ['number', t('Seat number')],
  ['area_id', t('Standing area')], ['quantity', t('Quantity')], ['ticket_type', t('Ticket type')],
  ['name', t('Name')], ['first_name', t('First name')], ['last_name', t('Last name')], ['exported_buyer_name', t('Buyer’s name')], ['email', t('E-mail')], ['holder_id', t('Customer number')],
  ['unit_price', t('Price of each ticket')], ['price', t('Price of the line')], ['line_total', t('Total of the line')], ['total', t('Total of the order')],
  ['add_to_price', t('Fee to add')], ['subtract_from_price', t('Discount to subtract')], ['exported_booking_fee', t('Fee of the order')],
  ['paid_back', t('Partial refund')], ['line_paid_back', t('Refund of the line')], ['order_paid_back', t('Refund of the order')], ['currency', t('Currency')], ['payment_id', t('Payment reference')],
  ['status', t('Status')], ['void', t('Cancelled (yes or no)')], ['booked_at', t('Date of the order')], ['booked_time', t('Time of the order')], ['timezone', t('Time zone')],
  ['event_id', t('Event')], ['event_date', t('Date of the event')], ['event_time', t('Time of the event')],
  ['arrival', t('Day of arrival')], ['departure', t('Day of departure')], ['through', t('Last night')], ['nights', t('Number of nights')], ['exported_nights', t('Nights in Usher’s export')],
  ['room', t('Room number')], ['rooms', t('Number of rooms')], ['from_stop', t('From stop')], ['to_stop', t('To stop')],
  ['metadata_json', t('Details from Usher’s export')], ['metadata', t('Keep as a detail')], ['ignore', t('Ignore')],
];

export const answerNames = (): Record<'import' | 'skip' | 'extra', string> => ({ import: t('Import these lines'), skip: t('Leave these lines out'), extra: t('Not a ticket, but paid for') });

/** The server's messages name fields and answers as the API does. This puts the console's labels in their place. */
export function withLabels(message: string, fields = bookingFields()): string {
  const labels = new Map([...fields, ...Object.entries(answerNames())]);
  const label = (text: string, value: string) => (labels.has(value) ? `“${labels.get(value)}”` : text);
  const text = message
    .replace(/“(\w+)”/g, label)
    .replace(/Choose its field: (.*?); or/, (_, list: string) => `Read it as ${list.replace(/(?<!the )\b([a-z_]+)\b/g, label)}; or`)
    .replace(/"(?:[^"\\]|\\.)*"|\b(a )?booking(s?)\b|(?<!“)\bmetadata\b/g, (found, a?: string, s?: string) => {
      if (found.startsWith('"')) return found; // a cell of the file
      return found === 'metadata' ? 'details' : `${a ? 'an ' : ''}order${s}`;
    });
  return text.replace(/^[a-z]/, (letter) => letter.toUpperCase()).replace(/(?<=[\w)"”])$/, '.');
}
