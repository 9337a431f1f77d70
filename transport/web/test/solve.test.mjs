import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Usher } from '../static/usher.js';

const refusal = (check) => new Response(JSON.stringify({ code: 'check_required', detail: 'prove it', retryable: false, outcome: 'not_applied', check }), { status: 403 });
const wish = { event_id: 'hall:2030-05-01', seat_ids: ['A-1'], holder_id: 'ann' };

test('a service is asked once, and what the server gives for its answer is sent from then on', async () => {
  const sent = [];
  const shown = [];
  const usher = new Usher({
    base: 'http://x',
    check: async (check) => (shown.push(check.site_key), 'human'),
    fetch: async (_, { headers }) => {
      sent.push(headers['Usher-Check']);
      if (!headers['Usher-Check']) return refusal({ kind: 'verifier', verifier: 'turnstile', site_key: 'site' });
      return Response.json({ event_id: 'e' }, { status: 201, headers: headers['Usher-Check'] === 'human' ? { 'Usher-Check': 'pass.1' } : {} });
    },
  });
  await usher.reserve(wish);
  await usher.reserve(wish);
  assert.deepEqual(sent, [undefined, 'human', 'pass.1']);
  assert.deepEqual(shown, ['site']);
});

test('a page that cannot show the service gets the refusal', async () => {
  const usher = new Usher({ base: 'http://x', fetch: async () => refusal({ kind: 'verifier', site_key: 'site' }) });
  await assert.rejects(usher.reserve(wish), { code: 'check_required', outcome: 'not_applied' });
});

test('every call that can be challenged sends the solution', async () => {
  const fetch = async (_, { headers }) => (headers['Usher-Check'] ? Response.json({ event_id: 'e' }) : refusal({ kind: 'verifier' }));
  const usher = new Usher({ base: 'http://x', check: async () => 'human', fetch });
  await usher.joinWaitlist('e', { quantity: 1 });
  await usher.joinQueue('e', { holder_id: 'ann' });
  await usher.quote(wish);
  await usher.changeHold({ hold_id: 'hold_1' }, {});
  await usher.sendCode({ event_id: 'e', email: 'ann@example.org' });
});
