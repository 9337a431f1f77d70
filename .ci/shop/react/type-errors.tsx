// Errors that the package's types must catch. tsc fails if one of these lines compiles.
import { Usher } from '@usherhq/usher';
import { Backend } from '@usherhq/usher/backend';
import '@usherhq/usher/designer';
import '@usherhq/usher/elements';
import { Checkout, Queue, SeatMap } from '@usherhq/usher/react';

export const typeErrors = [
  // @ts-expect-error: a draft that is saved has no hash
  () => document.createElement('usher-chart-designer').addEventListener('usher-save', ({ detail }) => detail.sha256),
  // @ts-expect-error: the event is missing
  <SeatMap server="https://tickets.example.com" />,
  // @ts-expect-error: there is no such theme
  <SeatMap event="hall:2030-05-01" theme="blue" />,
  // @ts-expect-error: a token is a text, or a function that returns one
  <Queue event="hall:2030-05-01" token={42} />,
  // @ts-expect-error: only the checkout takes payments
  <Queue event="hall:2030-05-01" payment="stripe" />,
  // @ts-expect-error: a booking does not expire
  <Checkout event="hall:2030-05-01" onBook={(booking) => booking.expires_at} />,
  // @ts-expect-error: there is no such text
  <Checkout event="hall:2030-05-01" texts={{ 'no.such.key': 'Hello' }} />,
  // @ts-expect-error: a hold has no tickets
  document.addEventListener('usher-hold', ({ detail }) => detail.tickets),
  // @ts-expect-error: an event is named by its id
  new Usher().event(7),
  // @ts-expect-error: the payment is missing
  new Backend({ base: 'https://tickets.example.com' }).book({ hold_id: 'hold_7f3k' }),
];
