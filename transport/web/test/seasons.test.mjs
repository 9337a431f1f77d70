import assert from 'node:assert/strict';
import test from 'node:test';
import { Usher } from '../static/usher.js';

test('a call that names nights changes only those', async () => {
  const sent = [];
  const fetch = async (url, { method, body = '' }) => {
    sent.push(`${method} ${url.split('book_1')[1]} ${body}`);
    return Response.json({});
  };
  const usher = new Usher({ base: 'http://127.0.0.1:1', fetch });
  await usher.cancel('book_1', { eventIds: ['e'] });
  await usher.giveBack('book_1', { eventIds: ['e'] });
  await usher.takeBack('book_1', { eventId: 'e' });
  assert.deepEqual(sent, ['POST /cancel {"event_ids":["e"]}', 'POST /resale {"event_ids":["e"]}', 'DELETE /resale?event_id=e ']);
});
