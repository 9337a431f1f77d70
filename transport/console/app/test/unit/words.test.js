import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { connect, UsherError } from '../../src/api/connect';
import { actionText, subjectOf } from '../../src/operations/actions';
import { errorDetails, explain } from '../../src/text/errors';
import { formatPercent, startInId } from '../../src/text/format';
import { inStaffWords, warningText } from '../../src/text/server';

const ROOT = new URL('../../../../../', import.meta.url);
const read = (path) => readFileSync(new URL(path, ROOT), 'utf8');
const filesIn = (folder, pattern) => readdirSync(new URL(folder, ROOT), { recursive: true, encoding: 'utf8' }).filter((name) => pattern.test(name)).map((name) => folder + name);

const BOOKING = /\bbook(ings?|ed|s)?\b/i;
const TECHNICAL = /(?<!\S)--[a-z]|\/v1\/|[a-z]_[a-z0-9]|:\d{4}-\d\d/;
const ORDER = 'book_0c000000000000010000000177aa';

test('no text of the console says "booking", calls an available place free, or names a flag, a path or a field', () => {
  const texts = filesIn('transport/console/app/src/', /\.tsx?$/).flatMap((file) => [...read(file).matchAll(/\b(?:t|plural)\(\s*'((?:[^'\\]|\\.)*)'(?:,\s*'((?:[^'\\]|\\.)*)')?/g)].map(([, one, other = '']) => `${one} ${other}`.replace(/\{\w+\}/g, 'N')));
  assert.ok(texts.length > 1000);
  assert.deepEqual(texts.filter((text) => [BOOKING, TECHNICAL, /\b(N|not|none|places are) free\b(?! ticket)|\bfree (seat|place)/i].some((pattern) => pattern.test(text))), []);
});

test('the console’s manual says "booking" only in the names of calls and commands', () => {
  const lines = filesIn('docs/console/', /\.md$/).flatMap((file) => read(file).replace(/```[^]*?```|`.*?`|\]\(.*?\)/g, '').split('\n'));
  assert.ok(lines.length > 300);
  assert.deepEqual(lines.filter((line) => BOOKING.test(line)), []);
});

test('every route that can be in the audit log has a sentence', () => {
  const never = ['POST /v1/batch', 'POST /v1/admissions', 'POST /v1/events/{event_id}/room/health', 'POST /v1/counter/quotes', 'POST /v1/events/{event_id}/channel', 'POST /v1/events/{event_id}/packages/{name}/seats', 'POST /v1/bookings/{booking_id}/move/preview', 'POST /v1/webhooks/{method}', 'POST /v1/sign-in/oidc', 'POST /v1/guests', 'POST /v1/guests/codes', 'POST /v1/guests/links'];
  const { paths } = JSON.parse(read('transport/apidocs/openapi.json'));
  const writes = Object.entries(paths).flatMap(([path, item]) => ['post', 'put', 'patch', 'delete'].filter((method) => item[method]).map((method) => `${method.toUpperCase()} ${path}`));
  const without = [...writes, 'GET /backup', 'GET /v1/admin/backup'].filter((route) => !actionText(`${route.replace(/\{\w+\}/g, 'x')}?a=/b`));
  assert.deepEqual(without.sort(), never.sort());
  assert.equal(actionText('DELETE /v1/charts/hall?old_versions=true'), 'Deleted the unused versions of a chart');
  assert.deepEqual(subjectOf({ action: 'POST /v1/bookings', made: `/v1/bookings/${ORDER}` }), { kind: 'bookings', id: ORDER });
  assert.equal(subjectOf({ action: 'POST /v1/bookings/import-file?sheet=/events/x' }).kind, undefined);
});

test('no error shows the server’s ids, fields or flags outside of its details', () => {
  const codes = [...read('docs/api/errors.md').matchAll(/^### `(\w+)`/gm)].map(([, code]) => code);
  assert.ok(codes.length > 90);
  const detail = `a booking ${ORDER} of hall:2030-05-01:19:30 needs another show_time or chart_id, or be named with --column`;
  for (const code of codes) {
    const error = new UsherError({ code, status: 409, detail });
    assert.match(explain(error), /^[^a-z].{10,}\.$/, code);
    assert.doesNotMatch(explain(error), BOOKING, code);
    assert.doesNotMatch(explain(error), TECHNICAL, code);
    assert.ok(errorDetails(error).some(([, value]) => value === detail));
  }
});

test('every refusal that staff can cause has a sentence, which does not depend on the server’s text', () => {
  const codes = [...read('docs/api/errors.md').matchAll(/^### `(\w+)`/gm)].map(([, code]) => code);
  const ofOtherCallers = /^(admission_|invitation_)|^(check_required|bad_notice|feed_reset|seats_left|already_waiting|waitlist_full|unknown_invitation|too_many_invitations|room_full|hold_not_accepted|unknown_erasure|skip_refused|cluster_refused)$/;
  const showsDetail = (fields) => /verbatim/i.test(explain(new UsherError({ status: 409, detail: 'verbatim', ...fields })));
  assert.deepEqual(codes.filter((code) => !ofOtherCallers.test(code) && showsDetail({ code })), ['bad_request', 'bad_chart']);

  const subcodes = [...read('engine/invalid/invalid.go').matchAll(/Subcode = "(\w+)"/g)].map(([, subcode]) => subcode);
  assert.ok(subcodes.length > 10);
  assert.deepEqual([...subcodes, 'not_of_booking'].filter((subcode) => showsDetail({ code: 'bad_request', subcode })), []);
  assert.match(explain(new UsherError({ code: 'starting', status: 503, subcode: 'old_nodes' })), /upgraded/);
});

test('a screen’s own words for an error replace those for its code', async () => {
  const { call } = connect({ fetch: async () => Response.json({ code: 'seats_unavailable', detail: 'A-1 is booked' }, { status: 409 }) });
  const error = await call('GET', '/v1/counter').catch((thrown) => thrown);
  assert.equal(explain(error), 'Some of these places are not available.');
  const reworded = new UsherError({ ...error, detail: 'Seat 1 is taken.' });
  assert.equal(explain(reworded), 'Seat 1 is taken.');
  assert.deepEqual(errorDetails(reworded), errorDetails(error));
});

test('the server’s texts get the staff’s words, and what a person has typed stays', () => {
  const invalid = new UsherError({ code: 'bad_request', status: 400, field: 'limits.min_per_claim', detail: 'limits.min_per_claim: 5 is more than per_holder, 2: nothing could be sold' });
  assert.equal(explain(invalid), 'Fewest per order: 5 is more than “Most per buyer”, 2: nothing could be sold.');
  assert.equal(inStaffWords('a booking has no column "booking_id --x", or be named with --column. Rename it'), 'an order has no column "booking_id --x". Rename it');
  assert.equal(warningText({ where: 'prices.Rear', problem: 'has no price' }), 'Rear has no price');
  assert.equal(warningText({ where: 'limits.per_holder', problem: 'overridden: the holder has 5 seats' }), 'The buyer has 5 seats');
});

test('shares are rounded to the nearest percent, but only the whole is 100%', () => {
  assert.deepEqual([0, 2 / 110, 2 / 3, 712 / 713, 1].map((share) => parseInt(formatPercent(share))), [0, 2, 67, 99, 100]);
});

test('a scanned event id need not have a real date', () => {
  assert.match(startInId('hall:2030-05-02:19:30'), /2030/);
  assert.deepEqual(['', 'hall', 'hall:2030-99-02', 'hall:2030-05-02:77:00'].map(startInId), ['', '', '', '']);
});
