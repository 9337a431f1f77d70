import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from './encode.mjs';
import { Store, fails, hold, newBuyer } from './purchase.mjs';

const CARD = { method: 'stripe', confirmation_token: 'ctoken_1' };
const NEXT = { client_secret: 'pi_1_secret_1' };
const accepted = (next) => () => ({ status: 'paying', hold_id: 'hold_1', payment: { status: 'pending', next } });
const stands = (status, payment) => () => hold({ seat_ids: ['s0'] }, { status, payment: { status: payment } });
const keysOf = ({ calls }) => calls.filter(([method]) => method === 'book').map(([, , key]) => key);
const settled = () => new Promise((resolve) => setImmediate(resolve));

/** Returns a buyer whose form records the bank's questions in `asked`. `answer()` closes the open one. */
function withForm(t, answers, stores) {
  const buyer = { ...newBuyer({ reserve: hold, reservation: stands('paying', 'pending'), ...answers }, stores), asked: [] };
  buyer.c.paying.question.form = { next: (next) => new Promise((resolve) => { buyer.asked.push(next); buyer.answer = (shown = true) => resolve(shown); }) };
  t.after(() => buyer.answer?.(false));
  return buyer;
}

async function pay(t, answers, payment = CARD) {
  const buyer = withForm(t, answers);
  buyer.c.choosing.toggle(0);
  await buyer.c.holdSeats();
  await buyer.c.book(payment);
  await settled();
  return buyer;
}

/** Ends a page while its question is open, and returns its storage. */
async function close({ c, answer, session, store }) {
  c.paying.stop();
  answer?.(false);
  await settled();
  return { session, store };
}

test('after a reload the bank asks again, about the same payment, and once', async (t) => {
  const first = await pay(t, { book: accepted(NEXT) });
  assert.deepEqual(first.asked, [NEXT]);
  assert.doesNotMatch(JSON.stringify([...first.store, ...first.session]), /secret/);
  const second = withForm(t, { book: accepted(NEXT) }, await close(first));
  await second.c.restore();
  await until(() => second.asked.length > 0);
  await second.c.ask();
  second.answer();
  await settled();
  await second.c.ask();
  assert.deepEqual([second.asked, keysOf(second), second.c.memory.unanswered], [[NEXT], keysOf(first), []]);
});

test('another tab is not asked, and sends no payment', async (t) => {
  const { store } = await close(await pay(t, { book: accepted(NEXT) }));
  const other = withForm(t, {}, { store, session: new Store() });
  await other.c.restore();
  await settled();
  assert.deepEqual([other.c.phase, other.asked, keysOf(other)], ['paying', [], []]);
});

test('a payment that has ended is not sent again', async (t) => {
  const second = withForm(t, { reservation: stands('held', 'declined') }, await close(await pay(t, { book: accepted(NEXT) })));
  await second.c.restore();
  await settled();
  assert.deepEqual([second.c.phase, keysOf(second), second.c.memory.unanswered], ['held', [], []]);
});

test('elements that begin anew during the question do not ask a second time', async (t) => {
  const { session, store } = await pay(t, { book: accepted(NEXT) });
  const second = withForm(t, { book: accepted(NEXT) }, { session, store });
  await second.c.restore();
  await settled();
  assert.deepEqual([second.c.phase, second.asked], ['paying', []]);
});

for (const [what, first] of [['was lost', fails({ code: 'network', outcome: 'unknown' })], ['came before it', accepted(undefined)]]) {
  test(`the question is shown though the answer ${what}`, async (t) => {
    const answers = [first, accepted(NEXT)];
    const buyer = await pay(t, { book: () => answers.shift()() });
    await until(() => buyer.asked.length > 0);
    assert.deepEqual([buyer.c.phase, new Set(keysOf(buyer)).size], ['paying', 1]);
  });
}
