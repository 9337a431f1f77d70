import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UsherError } from '../../src/api/client';
import { FORMAT, prepareDesign, readDesign, readStamp, writeDesign } from '../../src/designer/drafts/format';
import { chooseOutset } from '../../src/designer/drafts/opening';
import { BACKOFF, LONGEST, QUIET, Saver } from '../../src/designer/drafts/saver';
import { withTracingsOf, workOf } from '../../src/designer/drafts/work';
import { fromChart, toChart } from '../../src/designer/model/chart';
import { emptyDesign } from '../../src/designer/model/design';
import { PLAYHOUSE } from '../support/venue.js';

const TRACING = { picture: 'plan', floor: '', x: 10, y: 20, width: 300, height: 200, rotation: 0, opacity: 0.5 };
const STAMP = { writer: 'w', serial: 3 };

const edited = (name, pictures = {}) => ({ design: emptyDesign(name), pictures, edited: true });
const UNEDITED = { design: emptyDesign('first'), pictures: {}, edited: false };
const away = () => new UsherError({ code: 'network', retryable: true, outcome: 'unknown' });
const rejected = (status, code, more) => new UsherError({ status, code, outcome: 'not_applied', ...more });
const stored = (design, stamp = STAMP) => JSON.parse(new TextDecoder().decode(writeDesign(design, stamp, {}))).design;

/** The draft routes. `before` runs before a write is applied and `after` afterwards, so they can delay or lose a request or a response. */
class FakeRemote {
  /** @type {any} */
  draft;
  /** The names of the designs that were sent. @type {string[]} */
  sent = [];
  revisions = 0;
  /** @type {() => unknown} */
  before = () => {};
  /** @type {() => unknown} */
  after = () => {};

  async save(work, stamp, { revision, withPictures }) {
    this.sent.push(work.design.name + (withPictures ? '+pictures' : ''));
    return this.#write(revision, () => ({ name: work.design.name, stamp, revision: `r${++this.revisions}` }));
  }

  async remove(revision) {
    this.sent.push('removal');
    return this.#write(this.draft && revision, () => undefined);
  }

  async #write(revision, next) {
    await this.before();
    if (revision !== this.draft?.revision) throw rejected(409, 'draft_changed');
    const draft = (this.draft = next());
    await this.after();
    return draft?.revision;
  }

  async read() {
    return this.draft;
  }

  describe = this.read;

  savedBy(name) {
    this.draft = { name: 'theirs', saved_by: name, stamp: { writer: name, serial: 1 }, revision: `r${++this.revisions}` };
  }
}

/** @param {import('node:test').TestContext} t @param {Partial<import('../../src/designer/drafts/saver').Outset>} [outset] */
function start(t, outset) {
  t.mock.timers.enable(/** @type {any} */ ({ apis: ['setTimeout', 'Date'] }));
  const remote = new FakeRemote();
  const local = { name: undefined, keep: async (work) => void (local.name = work.design.name), drop: async () => void (local.name = undefined) };
  const saver = new Saver(remote, local, { work: UNEDITED, saved: true, ...outset });
  const pass = async (milliseconds) => {
    for (let left = milliseconds; left >= 0; left -= 50) {
      t.mock.timers.tick(Math.min(left, 50));
      await new Promise(setImmediate);
    }
  };
  return { remote, local, saver, pass, state: () => /** @type {any} */ (saver.state.value) };
}

const throwing = (error) => () => Promise.reject(error);

test('opening saves nothing, and a burst of edits is one save', async (t) => {
  const { remote, local, saver, pass, state } = start(t);
  await pass(LONGEST);
  await saver.flush();
  assert.deepEqual(remote.sent, []);
  for (const name of ['a', 'b', 'c']) {
    saver.change(edited(name));
    await pass(QUIET - 100);
  }
  assert.deepEqual([remote.sent, state().is], [[], 'saving']);
  await pass(100);
  assert.deepEqual([remote.sent, state().is, local.name], [['c+pictures'], 'saved', undefined]);
});

test('edits without a pause are saved at intervals, but never during a drag', async (t) => {
  const { remote, saver, pass } = start(t);
  for (let ms = 0; ms < LONGEST; ms += 500) {
    saver.change(edited(`at ${ms}`));
    await pass(500);
  }
  assert.equal(remote.sent.length, 1);
  saver.change(edited('dragged'));
  saver.dragging = true;
  await pass(3 * LONGEST);
  assert.equal(remote.sent.length, 1);
  saver.dragging = false;
  await pass(QUIET);
  assert.equal(remote.draft.name, 'dragged');
});

test('one save is in flight at a time, and the edits made meanwhile follow it', async (t) => {
  const { remote, local, saver, pass, state } = start(t);
  remote.after = () => new Promise((resolve) => setTimeout(resolve, 5000));
  saver.change(edited('a'));
  await pass(QUIET);
  saver.change(edited('b'));
  await pass(3000);
  void saver.flush();
  assert.deepEqual([remote.sent, local.name], [['a+pictures'], 'b']);
  await pass(2100);
  assert.deepEqual([remote.sent, state().is, local.name], [['a+pictures', 'b'], 'saving', 'b']);
  await pass(5000);
  assert.deepEqual([remote.sent.length, state().is, local.name], [2, 'saved', undefined]);
});

test('pictures are sent only when those in use have changed', async (t) => {
  const { remote, saver } = start(t);
  const all = { plan: 'data:1', old: 'data:2' };
  for (const [name, tracings] of /** @type {const} */ ([['a', [TRACING]], ['b', [{ ...TRACING, x: 0 }]], ['c', [{ ...TRACING, picture: 'old' }]], ['d', []], ['e', []]])) {
    saver.change(workOf({ ...emptyDesign(name), tracings }, all, {}));
    await saver.flush();
  }
  assert.deepEqual(remote.sent, ['a+pictures', 'b', 'c+pictures', 'd+pictures', 'e']);
  assert.deepEqual(workOf({ ...emptyDesign(), tracings: [TRACING] }, all, {}).pictures, { plan: 'data:1' });
});

test('work that is back at its version has no draft, unless it has a tracing', async (t) => {
  const { remote, saver } = start(t);
  const origin = { base: 'v1', design: UNEDITED.design };
  const traced = workOf({ ...origin.design, tracings: [TRACING] }, {}, origin);
  assert.equal(traced.edited, false);
  saver.change(traced);
  await saver.flush();
  assert.ok(remote.draft);
  saver.change(workOf(origin.design, {}, origin));
  await saver.flush();
  assert.equal(remote.draft, undefined);
});

test('while the server is away the work is kept locally, and retries back off although edits go on', async (t) => {
  const { remote, local, saver, pass, state } = start(t);
  t.mock.method(Math, 'random', () => 0.99);
  remote.before = throwing(away());
  for (let i = 0; i < 30; i++) {
    saver.change(edited(`edit ${i}`));
    await pass(2000);
  }
  assert.deepEqual([state().is, state().retrying, local.name, saver.kept.value], ['failed', true, 'edit 29', true]);
  assert.ok(remote.sent.length >= 6 && remote.sent.length <= 9, `${remote.sent.length} attempts in a minute`);
  remote.before = () => {};
  await pass(BACKOFF.cap);
  assert.deepEqual([state().is, remote.draft.name, local.name], ['saved', 'edit 29', undefined]);
});

test('a rejection that will not pass is tried again only with the next edit', async (t) => {
  const { remote, saver, pass, state } = start(t);
  remote.before = throwing(rejected(413, 'too_large'));
  saver.change(edited('a'));
  await pass(4 * BACKOFF.cap);
  assert.deepEqual([remote.sent.length, state().is, state().retrying], [1, 'failed', false]);
  saver.change({ ...edited('a'), edited: false, base: 'v1' }); // published
  await pass(QUIET);
  assert.deepEqual([remote.sent.length, state().is], [1, 'saved']);
});

test('a save or a removal whose response was lost is no conflict, whatever has been edited since', async (t) => {
  const { remote, saver, pass, state } = start(t);
  for (const [lost, next] of [[edited('a'), edited('b')], [UNEDITED, edited('c')], [edited('d'), UNEDITED], [edited('e'), UNEDITED]]) {
    remote.after = throwing(away());
    saver.change(lost);
    await saver.flush();
    remote.after = () => {};
    await saver.check();
    assert.equal(state().is, 'failed');
    saver.change(next);
    await pass(BACKOFF.cap);
    assert.deepEqual([state().is, remote.draft?.name], ['saved', next.edited ? next.design.name : undefined]);
  }
});

test('a save of the tab that left the local copy is no conflict when it arrives late', async (t) => {
  const { remote, pass, state } = start(t, { work: edited('recovered'), saved: false, continues: STAMP });
  remote.draft = { revision: 'late', stamp: { ...STAMP, serial: 2 } };
  await pass(BACKOFF.cap);
  assert.deepEqual([state().is, remote.draft.name], ['saved', 'recovered']);
});

test('another editor’s save stops the saving until it is overwritten on request', async (t) => {
  const { remote, local, saver, pass, state } = start(t);
  remote.savedBy('Ada');
  saver.change(edited('mine'));
  await pass(QUIET);
  saver.change(edited('more'));
  await pass(BACKOFF.cap);
  await saver.flush();
  assert.deepEqual([state().is, state().theirs.saved_by, remote.sent.length, local.name], ['conflict', 'Ada', 1, 'more']);
  remote.savedBy('Bea');
  await saver.keepMine();
  assert.deepEqual([state().theirs.saved_by, remote.draft.name], ['Bea', 'theirs']);
  await saver.keepMine();
  assert.deepEqual([state().is, remote.draft.name, remote.sent.at(-1), local.name], ['saved', 'more', 'more+pictures', undefined]);
});

test('a check finds a conflict before the next edit, and adopting their draft saves nothing', async (t) => {
  const { remote, saver, pass, state } = start(t);
  await saver.check();
  assert.equal(state().is, 'saved');
  remote.savedBy('Ada');
  await saver.check();
  assert.equal(state().is, 'conflict');
  saver.change(edited('theirs'));
  saver.adopt(remote.draft.revision);
  await pass(LONGEST);
  assert.deepEqual([state().is, remote.sent], ['saved', []]);
  remote.draft = undefined;
  await saver.check();
  assert.deepEqual(state(), { is: 'conflict', theirs: undefined });
});

test('closing begins the local copy at once, and tries one last save', async (t) => {
  const { remote, local, saver, pass } = start(t);
  remote.before = throwing(away());
  saver.change(edited('a'));
  void saver.close();
  assert.equal(local.name, 'a');
  await pass(4 * BACKOFF.cap);
  assert.deepEqual([remote.sent.length, local.name], [1, 'a']);
});

test('a stored design reads back as it was, and only changed sections are encoded again', (t) => {
  const design = { ...fromChart(PLAYHOUSE), name: 'Théâtre "]}}', tracings: [TRACING] };
  assert.equal(prepareDesign(design, 0), false);
  assert.equal(prepareDesign(design, 1000), true);
  assert.deepEqual([readDesign(stored(design)), readStamp(stored(design)), readDesign(stored(emptyDesign()))], [design, STAMP, emptyDesign()]);
  const changed = { ...design.sections[1], name: 'Circle' };
  const stringify = t.mock.method(JSON, 'stringify');
  writeDesign({ ...design, sections: [design.sections[0], changed] }, STAMP, {});
  assert.deepEqual(stringify.mock.calls.map(({ arguments: [value] }) => value).filter((value) => value.rows), [changed]);
});

test('a newer or malformed design is refused', () => {
  const good = stored(fromChart(PLAYHOUSE));
  assert.throws(() => readDesign({ ...good, format: FORMAT + 1 }), { newer: true });
  const seatless = [{ ...good.sections[0], rows: [{ key: '#r', name: 'A', seats: [{ seat_id: 'a', number: '1', category: '', x: null, y: 0 }] }] }];
  for (const flaw of [{ format: undefined }, { floors: [] }, { unit: 0 }, { sections: seatless }, { areas: [null] }, { drawings: [{ key: '#d', kind: 'polygon', floor: '' }] }, { tracings: {} }]) {
    assert.throws(() => readDesign({ ...good, ...flaw }), { newer: false }, JSON.stringify(flaw));
  }
});

test('the designer opens unsaved work, else an edited draft, else the version, else a new chart', async () => {
  const version = { sha256: 'v2', chart: toChart(fromChart(PLAYHOUSE)) };
  /** @type {any} */
  const draft = { revision: 'r1', base_sha256: 'v1', edited: true, pictures: { plan: 'data:1' }, stamp: STAMP, design: stored({ ...emptyDesign('draft'), tracings: [TRACING] }) };
  const open = async (found, fresh = emptyDesign('blank')) => {
    const { work, saved, trouble } = (await chooseOutset(found, () => fresh)).outset;
    return [work.design.name, work.base, work.edited, saved, trouble?.is];
  };
  assert.deepEqual(await open({}), ['blank', undefined, false, true, undefined]);
  assert.deepEqual(await open({}, fromChart(PLAYHOUSE)), ['Playhouse', undefined, true, false, undefined]);
  assert.deepEqual(await open({ version, draft }), ['draft', 'v1', true, true, undefined]);
  assert.deepEqual(await open({ version, draft: { ...draft, edited: false } }), ['Playhouse', 'v2', false, true, undefined]);
  const copy = (revision, writer) => ({ work: edited('copy'), revision, stamp: { writer, serial: 9 } });
  assert.deepEqual(await open({ draft, copy: copy('r1', 'other') }), ['copy', undefined, true, false, undefined]);
  assert.deepEqual(await open({ draft, copy: copy('r0', 'w') }), ['copy', undefined, true, false, undefined]); // r1 is its own, unconfirmed
  assert.deepEqual(await open({ draft, copy: copy('r0', 'other') }), ['copy', undefined, true, false, 'conflict']);
});

test('tracings keep their place on a version with another unit and other floors', () => {
  const version = { ...emptyDesign(), unit: 2, floors: ['Stalls', 'Balcony'] };
  const { tracings } = withTracingsOf(version, { ...emptyDesign(), tracings: [TRACING, { ...TRACING, floor: 'Stalls' }] });
  assert.deepEqual(tracings.map(({ floor, x, width }) => [floor, x, width]), [['Balcony', 20, 600], ['Stalls', 20, 600]]);
});
