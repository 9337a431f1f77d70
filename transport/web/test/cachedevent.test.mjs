import assert from 'node:assert/strict';
import test from 'node:test';
import { OnSale, json } from './onsale.mjs';

test('the event is read without credentials, and past caches only just after a write', async (t) => {
  const sale = new OnSale(t);
  Object.assign(sale.routes, { e: () => json({}), reservations: () => json({ code: 'price_changed', outcome: 'not_applied' }, 409) });
  const usher = sale.client({ token: 'secret', holderId: 'me' });
  await usher.joinQueue('e', {});
  await usher.event('e');
  await assert.rejects(usher.reserve({ event_id: 'e', seat_ids: ['a'] }), { code: 'price_changed' });
  await usher.event('e');
  await sale.pass(3);
  await usher.event('e');
  assert.deepEqual(sale.sent('e').map(({ url, headers }) => headers.Authorization ?? new URL(url).search), ['', '?consistency=leader', '']);
});
