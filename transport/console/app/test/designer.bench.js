// Measures the designer on the stadium of 39,616 seats. The goals are 16 ms for a frame of a drag, and 200 ms for an edit or an undo.
// It fails only if an action has no effect. "wall" runs from the input event to the end of the frame that shows its result. "CPU" is
// the main thread's own time, which other load on the machine changes less. It also counts what follows that frame at once: the
// next few frames, in which the place that a drag has left pales, and after a slow edit the search for problems.
//
//   USHER_PROGRAM=/path/to/usher node --test test/designer.bench.js
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Designer, Person, putChart, Server, STADIUM } from './support/index.js';

const RUNS = Number(process.env.CONSOLE_RUNS ?? 5);
const FRAMES = 20;
/** Lets the search for problems and the saving of the draft pass, which follow an edit and are not part of it, milliseconds. */
const PAUSE = 2500;
const SEAT = 'west-1-1-1';

/** Runs in the page. After each input event, `window.frameTime` resolves to the time until the next frame has been painted. */
function timeFrames() {
  for (const type of ['pointermove', 'pointerup', 'keydown']) {
    addEventListener(type, () => {
      const begun = performance.now();
      const { port1, port2 } = new MessageChannel();
      requestAnimationFrame(() => port2.postMessage(0));
      Object.assign(window, { frameTime: new Promise((resolve) => (port1.onmessage = () => resolve(performance.now() - begun))) });
    }, true);
  }
}

class Stopwatch {
  /** @type {Map<string, {wall: number[], cpu: number[]}>} */
  #times = new Map();

  /** @param {import('./support/index.js').Page} page */
  static async on(page) {
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    await page.evaluate(timeFrames);
    return new Stopwatch(page, session);
  }

  /** @param {import('./support/index.js').Page} page @param {import('./support/index.js').CDPSession} session */
  constructor(page, session) {
    this.page = page;
    this.session = session;
  }

  async #cpu() {
    const { metrics } = await this.session.send('Performance.getMetrics');
    return 1000 * metrics.find(({ name }) => name === 'TaskDuration').value;
  }

  /** @param {string} name @param {() => Promise<unknown>} act */
  async measure(name, act) {
    const before = await this.#cpu();
    await act();
    const times = this.#times.get(name) ?? { wall: [], cpu: [] };
    times.wall.push(await this.page.evaluate('window.frameTime'));
    times.cpu.push((await this.#cpu()) - before);
    this.#times.set(name, times);
  }

  print() {
    const summary = (times) => [times.toSorted((a, b) => a - b)[times.length >> 1], Math.max(...times)].map((ms) => `${ms.toFixed(1)} ms`.padStart(9)).join('  worst ');
    for (const [name, { wall, cpu }] of this.#times) console.log(`${name.padEnd(34)} median wall ${summary(wall)}   median CPU ${summary(cpu)}`);
  }
}

/** @param {Designer} designer @param {Stopwatch} watch @param {string} view */
async function dragAndUndo(designer, watch, view) {
  const { mouse, keyboard } = designer.page;
  const place = await designer.placeOf(SEAT);
  const [x, y] = await designer.onScreen(place);
  await designer.select([]);
  await designer.painted();
  await mouse.move(x, y);
  await watch.measure(`${view}: select a section`, () => mouse.click(x, y));
  await designer.painted();
  await mouse.down();
  await watch.measure(`${view}: begin a drag`, () => mouse.move(x + 6, y));
  for (let k = 2; k <= FRAMES; k++) await watch.measure(`${view}: a frame of the drag`, () => mouse.move(x + 6 * k, y + 2 * k));
  await watch.measure(`${view}: drop`, () => mouse.up());
  assert.notDeepEqual(await designer.placeOf(SEAT), place);
  await sleep(PAUSE);
  await watch.measure(`${view}: undo`, () => keyboard.press('Control+z'));
  assert.deepEqual(await designer.placeOf(SEAT), place);
  await sleep(PAUSE);
}

test('dragging a section of the stadium, and undoing it', async (t) => {
  const server = await Server.start(t);
  await putChart(server, 'metalist', STADIUM);
  const person = await Person.arrive(t, server);
  const designer = await Designer.open(person, 'metalist');
  const watch = await Stopwatch.on(person.page);
  await sleep(PAUSE);
  for (let run = 0; run < RUNS; run++) await dragAndUndo(designer, watch, 'whole stadium');

  await watch.measure('whole stadium: select all', () => person.page.keyboard.press('Control+a'));
  assert.ok((await designer.selection()).length >= 39_616);
  for (let run = 0; run < RUNS; run++) {
    await watch.measure('whole stadium: move all', () => person.page.keyboard.press('Shift+ArrowRight'));
    await sleep(PAUSE);
    await watch.measure('whole stadium: undo moving all', () => person.page.keyboard.press('Control+z'));
    await sleep(PAUSE);
  }

  const [x, y] = await designer.placeOf(SEAT);
  await designer.show([x - 400, y - 300], [x + 400, y + 300]);
  await sleep(PAUSE);
  for (let run = 0; run < RUNS; run++) await dragAndUndo(designer, watch, 'close up');
  watch.print();
});
