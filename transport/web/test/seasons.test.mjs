import assert from 'node:assert/strict';
import test from 'node:test';
import { pricesOf } from '../static/season/prices.js';
import { Usher } from '../static/usher.js';

test('a call that names nights changes only those', async () => {
  const sent = [];
  const fetch = async (url, { method, body = '' }) => {
    sent.push(`${method} ${url.split('book_1')[1]} ${body}`);
    return Response.json({ event_id: 'e' });
  };
  const usher = new Usher({ base: 'http://127.0.0.1:1', fetch });
  await usher.cancel('book_1', { eventIds: ['e'] });
  await usher.giveBack('book_1', { eventIds: ['e'] });
  await usher.takeBack('book_1', { eventId: 'e' });
  assert.deepEqual(sent, ['POST /cancel {"event_ids":["e"]}', 'POST /resale {"event_ids":["e"]}', 'DELETE /resale?event_id=e ']);
});

test('a package lacks a ticket type that a later night does not sell', () => {
  const price = { amount: 100, currency: 'EUR' };
  const offers = [{}, { ticket_type: 'early', ticket_type_status: 'ended' }, { ticket_type: 'child' }].map((offer) => ({ category: 'Gold', price, first_price: price, ...offer }));
  const typesWith = (event) => Object.keys(pricesOf(event, { nights: [], offers }).ticket_types);
  assert.deepEqual(typesWith({}), ['child']);
  assert.deepEqual(typesWith({ ticket_type_states: { early: { status: 'ended' } } }), ['early', 'child'], 'a hold may still have the type');
});
