import { test } from 'node:test';
import { Person } from './support/person.js';
import { Server } from './support/server.js';
import { createEvent, sell } from './support/venue.js';

test('the map tells the states of seats apart, and follows them', async (t) => {
  const server = await Server.start(t);
  const { event_id } = await createEvent(server);
  const seats = `/v1/events/${event_id}/seats`;
  await server.call('POST', seats, { action: 'block', seat_ids: ['A-1', 'A-2'], reason: 'camera' });
  await sell(server, { event_id, seats: [{ seat_id: 'C-1' }] });
  await server.call('POST', '/v1/reservations', { event_id, holder_id: 'bob', seats: [{ seat_id: 'D-1' }] });
  const viewer = await Person.arrive(t, server, { role: 'viewer' });
  await viewer.open(`/events/${event_id}/map`);
  await viewer.sees('Blocked 2');
  await server.call('POST', seats, { action: 'allot', seat_ids: ['B-1', 'B-2', 'B-3'], channel: 'fans', channel_key: 'open sesame' });
  await viewer.sees('In a channel 3');
  await viewer.inspect('map-states');
});
