// Compares the designer's model with a real server. No browser is involved.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import * as fc from 'fast-check';
import { addDrawing } from '../src/designer/edits/add';
import { fromChart, toChart } from '../src/designer/model/chart';
import { isImage, isView, LIMITS, MAX_WHOLE } from '../src/designer/model/rules';
import { findProblems } from '../src/designer/problems/find';
import { describeProblem } from '../src/designer/problems/problem';
import { blank, changeRows, changeSeats, hall } from './support/designs.js';
import { designs, rounds } from './support/edits.js';
import { flaws, image, url, withFlaws } from './support/flaws.js';
import { Server } from './support/index.js';

const server = await Server.start({ after }, { keys: false });

const errorsOf = (design) => findProblems(design).filter(({ severity }) => severity === 'error');
const times = (count, make) => Array.from({ length: count }, (_, i) => make(i));

async function dryRun(design) {
  const response = await server.request('PUT', '/v1/charts/tried?dry_run=true', toChart(design));
  const text = await response.text();
  assert.ok([200, 422].includes(response.status), text);
  return { accepted: response.ok, text };
}

/** Opens a stored chart, passes it through JSON as a draft does, and checks that publishing it changes nothing. @param {Server} server */
async function assertReopens(server, id, sha256) {
  const design = JSON.parse(JSON.stringify(fromChart(await server.call('GET', `/v1/charts/${id}`))));
  assert.deepEqual(errorsOf(design).map(describeProblem), [], id);
  assert.equal((await server.call('PUT', `/v1/charts/${id}?dry_run=true&allow_duplicate_seats=${Boolean(design.storedDoubles)}`, toChart(design))).sha256, sha256, id);
  return design;
}

test('the server accepts a design exactly if it has no errors', async (t) => {
  const [kinds, outcomes] = [new Set(), { accepted: 0, acceptedWithFlaws: 0, rejected: 0 }];
  await fc.assert(fc.property(designs, fc.array(flaws, { minLength: 6, maxLength: 6 }), async (drawn, variants) => {
    for (const some of variants) {
      const design = withFlaws(drawn, some);
      const [errors, { accepted, text }] = [errorsOf(design), await dryRun(design)];
      if (errors.length === 0) assert.ok(accepted, text);
      // The designer is stricter about the parts of a row, halves of surrogate pairs, and numbers that JSON writes as null.
      const shared = errors.filter(({ kind }) => kind !== 'parts-disagree');
      if (shared.length > 0 && !/\\ud[89a-f]|null/.test(JSON.stringify(some))) assert.ok(!accepted, describeProblem(shared[0]));
      for (const problem of findProblems(design)) assert.doesNotMatch(describeProblem(problem), /undefined|\{\w+\}/);
      if (!accepted) for (const { kind } of errors) kinds.add(kind);
      if (errors.length === 0) outcomes[some.length > 0 ? 'acceptedWithFlaws' : 'accepted']++;
      else if (!accepted) outcomes.rejected++;
    }
  }), rounds(200));
  t.diagnostic(JSON.stringify(outcomes));
  assert.ok(Object.values(outcomes).every((count) => count >= 100), JSON.stringify(outcomes));
  const expected = 'nothing-to-sell no-name same-name bad-text bad-label bad-colour bad-view bad-id bad-position bad-capacity no-floor hidden-and-displayed no-category bad-drawing bad-image no-owner';
  assert.deepEqual(expected.split(' ').filter((kind) => !kinds.has(kind)), []);
});

test('the designer and the server accept the same URLs', async () => {
  const seat = hall({ rows: 1, seats: 1 });
  const uses = [
    { urls: url, isValid: isView, using: (view) => changeSeats(seat, () => ({ view })) },
    { urls: image, isValid: isImage, using: (address) => addDrawing(seat, '', { kind: 'image', x: 0, y: 0, width: 1, height: 1, url: address }).design },
  ];
  for (const { urls, isValid, using } of uses) {
    const outcomes = [0, 0];
    await fc.assert(fc.property(fc.noBias(urls.filter(Boolean)), async (address) => {
      assert.equal(isValid(address), (await dryRun(using(address))).accepted);
      outcomes[Number(isValid(address))]++;
    }), rounds(400));
    assert.ok(outcomes.every((count) => count >= 20), String(outcomes));
  }
});

test('the designer and the server have the same limits', async () => {
  const seat = hall({ rows: 1, seats: 1 });
  const [section] = seat.sections;
  const drawings = (count, make) => times(count, (i) => ({ key: `#${i}`, floor: '', kind: 'rect', x: 0, y: 900, width: 1, height: 1, ...make(i) }));
  const area = (i) => ({ area_id: `a${i}`, name: `${i}`, capacity: 1, category: 'Standard', floor: '', x: 0, y: 900 });
  const png = (bytes) => `data:image/png;base64,iVBORw0KGgoA`.padEnd(bytes, 'A');
  /** @type {[string, number, (count: number) => any][]} */
  const limits = [
    ['too-many-categories', LIMITS.categories, (n) => ({ ...seat, categories: times(n, (i) => ({ name: i ? `${i}` : 'Standard' })) })],
    ['too-many-sections', LIMITS.sections, (n) => ({ ...seat, sections: times(n, (i) => (i ? { key: `#${i}`, name: `${i}`, floor: '', rows: [] } : section)) })],
    ['too-many-rows', LIMITS.rows, (n) => ({ ...seat, sections: [{ ...section, rows: times(n, (i) => (i ? { key: `#${i}`, name: `${i}`, seats: [] } : section.rows[0])) }] })],
    ['too-many-areas', LIMITS.areas, (n) => ({ ...blank(), areas: times(n, area), drawings: drawings(n, (i) => ({ role: 'area', owner: `a${i}` })) })],
    ['too-many-drawings', LIMITS.drawings, (n) => ({ ...seat, drawings: drawings(n, () => ({})) })],
    ['too-many-points', LIMITS.points, (n) => addDrawing(seat, '', { kind: 'line', points: times(n, (x) => ({ x, y: 0 })) }).design],
    ['too-many-images', LIMITS.images, (n) => ({ ...seat, drawings: drawings(n, () => ({ kind: 'image', url: '/a.png' })) })],
    // In steps of four, the length of a group of base64.
    ['too-many-imageBytes', LIMITS.imageBytes / 4, (n) => ({ ...seat, drawings: drawings(2, (i) => ({ kind: 'image', url: png(i ? 34 : 4 * n - 34) })) })],
    ['whole-too-long', MAX_WHOLE, (seats) => changeRows(hall({ rows: 1, seats }), () => ({ whole: true }))],
  ];
  for (const [kind, most, make] of limits) {
    for (const count of [most, most + 1]) {
      const design = make(count);
      const over = count > most;
      assert.deepEqual([errorsOf(design).some((error) => !over || error.kind === kind), (await dryRun(design)).accepted], [over, !over], `${kind}: ${count}`);
    }
  }
  const viewed = (rows) => changeSeats(hall({ rows, seats: 100 }), () => ({ view: `/${'x'.repeat(511)}` }));
  const large = viewed(540);
  assert.deepEqual([errorsOf(large), (await dryRun(large)).accepted], [[], true]);
  assert.deepEqual(errorsOf(viewed(570)).map(({ kind }) => kind), ['too-many-bytes']);
});

test('every imported chart opens, and is published unchanged', async () => {
  const filesIn = (path) => readdirSync(new URL(path, import.meta.url)).filter((name) => !/\.(md|go)$|compact\.json$/.test(name)).map((name) => new URL(path + name, import.meta.url));
  const files = ['../../../charts/sample/', '../../../charts/testdata/', '../../../web/test/testdata/'].flatMap(filesIn);
  for (const file of files) {
    const id = file.pathname.split('/').at(-1);
    // The server rejects this plan for its doubled ids. With new ones, its other flaws remain.
    const body = id === 'stadium-dirty.pretix.json' ? readFileSync(file, 'utf8').replace(/"seat_guid":\s*"[^"]*"/g, (_, at) => `"seat_guid":"s${at}"`) : readFileSync(file);
    const response = await fetch(`${server.base}/v1/charts/${id}?allow_duplicate_seats=${id === 'stadium-dirty.pretix.json'}`, { method: 'PUT', body });
    const report = await response.json();
    assert.ok(response.ok, `${id}: ${report.detail}`);
    const design = await assertReopens(server, id, report.sha256);
    if (id === 'metalist.csv') assert.deepEqual(findProblems(design), []);
  }
  assert.ok(files.length >= 11, `${files.length} files`);
});

test('the venues of the demo open without problems, and are published unchanged', async (t) => {
  const demo = await Server.start(t, { command: 'demo', flags: ['--no-buyers'], keys: false });
  const { items } = await demo.call('GET', '/v1/charts');
  assert.equal(items.length, 2);
  for (const { chart_id, sha256 } of items) assert.deepEqual(findProblems(await assertReopens(demo, chart_id, sha256)).map(describeProblem), []);
});

test('whatever the server stores opens, and is published unchanged', async () => {
  const seen = { stored: 0, doubled: 0 };
  await fc.assert(fc.property(designs, flaws, async (drawn, some) => {
    const response = await server.request('PUT', '/v1/charts/made?allow_duplicate_seats=true', toChart(withFlaws(drawn, some)));
    const { sha256 } = await response.json();
    if (response.status === 422) return;
    seen.stored++;
    if ((await assertReopens(server, 'made', sha256)).storedDoubles) seen.doubled++;
  }), rounds(150));
  assert.ok(seen.stored >= 50 && seen.doubled > 0, JSON.stringify(seen));
});
