import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { UsherError } from '../../src/api/client';
import { openChart } from '../../src/designer/drafts/open';
import { withTracingsOf } from '../../src/designer/drafts/work';
import { addFloor } from '../../src/designer/edits/floors';
import { fromChart, publishedUnit, toChart } from '../../src/designer/model/chart';
import { emptyDesign } from '../../src/designer/model/design';
import { publish } from '../../src/designer/publish/publication';
import { PLAYHOUSE } from '../support/venue.js';

const TRACING = { picture: 'plan', floor: '', x: 10, y: 20, width: 300, height: 200, rotation: 0, opacity: 0.5 };

const rejected = (status, code, more) => new UsherError({ status, code, outcome: 'not_applied', ...more });
const parsed = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

/** The routes of charts and drafts. `after` runs once a draft is saved, so it can lose the response. */
class FakeClient {
  charts = new Map();
  drafts = new Map();
  revisions = 0;
  /** @type {() => unknown} */
  after = () => {};

  store(id, chart) {
    const json = JSON.stringify(chart);
    return this.charts.set(id, { json, sha256: createHash('sha256').update(json).digest('hex') }).get(id);
  }

  async send(_method, _pattern, { path }) {
    const version = this.charts.get(path.chart_id);
    if (!version) throw rejected(404, 'unknown_chart');
    return new Response(version.json, { headers: { ETag: version.sha256 } });
  }

  async call(method, pattern, { path: { chart_id }, body }) {
    if (!pattern.endsWith('/draft')) return this.store(chart_id, parsed(body));
    const before = this.drafts.get(chart_id);
    if (method === 'GET') return before ?? Promise.reject(rejected(404, 'unknown_draft'));
    if (method === 'DELETE') return this.drafts.delete(chart_id);
    const { if_revision, ...draft } = parsed(body);
    if (if_revision !== before?.revision) throw rejected(409, 'draft_changed');
    this.drafts.set(chart_id, { pictures: before?.pictures, ...draft, revision: `r${++this.revisions}` });
    await this.after();
    return this.drafts.get(chart_id);
  }
}

/** @returns {Promise<any>} */
async function open(t, client, source = {}) {
  const chart = /** @type {any} */ (await openChart({ client, server: '', chartId: 'hall', start: () => fromChart(PLAYHOUSE), ...source }, new AbortController().signal));
  t.after(() => chart.saver?.close());
  return chart;
}

async function publishAll(chart) {
  const design = chart.editor.design.value;
  await publish(chart, /** @type {any} */ ({ design, upload: new TextEncoder().encode(JSON.stringify(toChart(design))) }));
  await chart.saver.flush();
}

const rename = (chart, name) => chart.editor.edit('Rename', (design) => ({ ...design, name }));

test('a copy replaces only the attempt at it whose response was lost', async (t) => {
  const client = new FakeClient();
  const chart = await open(t, client, { start: () => emptyDesign('first') });
  client.after = () => Promise.reject(new UsherError({ code: 'network', outcome: 'unknown' }));
  await assert.rejects(chart.saveCopy('copy'));
  client.after = () => {};
  assert.equal(await chart.saveCopy('copy'), true);
  rename(chart, 'second');
  assert.deepEqual([await chart.saveCopy('copy'), client.drafts.get('copy').name], [false, 'first']);
});

test('publishing keeps the draft if the chart cannot hold all of it', async (t) => {
  const plain = fromChart(PLAYHOUSE);
  const floored = addFloor(plain, 'Upstairs', 'Ground');
  const label = { key: '#bar', kind: 'text', floor: 'Upstairs', x: 0, y: 0, text: 'Bar' };
  const unseated = { ...floored, drawings: [label], tracings: [{ ...TRACING, floor: 'Upstairs' }] };
  const standingFirst = { ...floored, floors: ['Upstairs', 'Ground'], areas: [{ ...floored.areas[0], floor: 'Upstairs' }] };
  for (const design of [unseated, standingFirst, plain, { ...standingFirst, floors: floored.floors }]) {
    const client = new FakeClient();
    await publishAll(await open(t, client, { start: () => design }));
    const again = await open(t, client);
    const { floors, drawings, tracings } = again.editor.design.value;
    assert.deepEqual([floors, drawings, tracings, again.outdated.value], [design.floors, design.drawings, design.tracings, false]);
    assert.equal(client.drafts.has('hall'), design === unseated || design === standingFirst);
  }
});

test('a template replaces an unreadable draft only with the first change', async (t) => {
  const client = new FakeClient();
  client.drafts.set('hall', { revision: 'later', edited: true, design: { format: 99 } });
  assert.equal((await open(t, client)).newer, true);
  const chart = await open(t, client, { replace: 'later' });
  await chart.saver.flush();
  assert.deepEqual([chart.editor.design.value.name, client.drafts.get('hall').revision], ['Playhouse', 'later']);
  rename(chart, 'changed');
  await chart.saver.flush();
  assert.equal(client.drafts.get('hall').name, 'changed');
});

test('a tracing keeps its size when a unit is too coarse to publish', async (t) => {
  const client = new FakeClient();
  const design = { ...fromChart(PLAYHOUSE), unit: 300, tracings: [TRACING] };
  assert.equal(publishedUnit(design), 1);
  await publishAll(await open(t, client, { start: () => design }));
  const [{ width }] = (await open(t, client)).editor.design.value.tracings;
  assert.ok(Math.abs(width - TRACING.width) < 1, `${width} wide`);
  // A colleague's version that still has the coarse unit.
  assert.deepEqual(withTracingsOf({ ...design, tracings: [] }, design).tracings, [TRACING]);
});
