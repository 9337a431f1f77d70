// Drives the chart designer. Positions are [x, y] in the design's units, in which neighbouring seats are 10 apart. An empty design
// opens with [0, 0] in the middle, and on a desktop shows about 270 to each side and 210 up and down.
import assert from 'node:assert/strict';
import { until } from '../../../../../proptest/browser/harness/index.js';

/**
 * @typedef {[number, number]} Place
 * @typedef {{keys?: string[]}} Held  keys that are held meanwhile: Shift, Alt, Control (no snapping), Space
 * @typedef {import('../../src/designer/canvas/board.ts').Board} Board
 * @typedef {import('../../src/designer/model/design.ts').Design} Design
 */

/** Runs in the page. It returns undefined while there is no designer. @param {(board: Board, argument: unknown) => unknown} read @param {unknown} argument */
async function withBoard(read, argument) {
  const root = document.querySelector('usher-chart-designer')?.shadowRoot ?? document;
  const board = /** @type {any} */ (root.querySelector('.designer-canvas'))?.designer;
  return board && { result: await read(board, argument) };
}

export class Designer {
  /** Opens a chart in the console, or an empty design if there is none. @param {import('./person.js').Person} person @param {string} chartId */
  static async open(person, chartId) {
    await person.open(`/charts/${chartId}/design`);
    return Designer.on(person.page);
  }

  /** Waits for the designer on a page, also in a shadow root. @param {import('./index.js').Page} page */
  static async on(page) {
    const designer = new Designer(page);
    await designer.canvas.waitFor({ state: 'attached' });
    await designer.painted();
    return designer;
  }

  /** @param {import('./index.js').Page} page */
  constructor(page) {
    this.page = page;
    this.canvas = page.locator('.designer-canvas');
    this.status = page.locator('.designer-status');
  }

  /** Runs a function in the page. It gets the canvas's state, with `editor` and `view`. @template T @param {(board: Board, argument: any) => T} read @param {unknown} [argument] @returns {Promise<Awaited<T>>} */
  async evaluate(read, argument) {
    // One call to the browser. A locator and a handle take several, and each step of a test comes here.
    const script = `(${withBoard})(${read}, ${JSON.stringify(argument)})`;
    return (await until('the designer', () => this.page.evaluate(script))).result;
  }

  /** Waits until the canvas shows the design. */
  painted() {
    return this.evaluate(async ({ surface }) => {
      do await new Promise(requestAnimationFrame);
      while (!surface.idle);
    });
  }

  /** @returns {Promise<Design>} */
  design() {
    return this.evaluate(({ editor }) => editor.design.value);
  }

  /** Returns all seats, each with the names of its section and row. */
  async seats() {
    return (await this.design()).sections.flatMap((section) => section.rows.flatMap((row) => row.seats.map((seat) => ({ ...seat, section: section.name, row: row.name }))));
  }

  /** Returns the keys of what is selected. That of a seat or an area is its id. */
  selection() {
    return this.evaluate(({ editor }) => [...editor.selection.value]);
  }

  /** Sets a test's scene by selecting, without the pointer. @param {string[]} keys */
  select(keys) {
    return this.evaluate(({ editor }, wanted) => editor.select(wanted), keys);
  }

  /** @param {string} seatId @returns {Promise<Place>} */
  placeOf(seatId) {
    return this.evaluate(({ editor }, id) => {
      const { x, y } = editor.design.value.sections.flatMap(({ rows }) => rows).flatMap(({ seats }) => seats).find((seat) => seat.seat_id === id);
      return /** @type {Place} */ ([x, y]);
    }, seatId);
  }

  /** Shows the rectangle between two corners, so that a test can reach all of it. @param {Place} topLeft @param {Place} bottomRight */
  async show([left, top], [right, bottom]) {
    await this.evaluate(({ surface }, box) => {
      surface.camera.fit(box);
      surface.invalidate();
    }, { left, top, right, bottom });
  }

  /** Returns where a place is in the window. It fails if something else is there. @param {Place} place @returns {Promise<Place>} */
  async onScreen([x, y]) {
    const point = await this.evaluate(({ host, view }, at) => {
      host.scrollIntoView({ block: 'nearest' });
      const [{ left, top }, own] = [host.getBoundingClientRect(), view.toScreen(at)];
      return /** @type {Document} */ (host.getRootNode()).elementFromPoint(left + own.x, top + own.y) === host && [left + own.x, top + own.y];
    }, { x, y });
    return /** @type {Place} */ (point || assert.fail(`[${x}, ${y}] is out of view, or under a button`));
  }

  /** @param {Place} place */
  async hover(place) {
    await this.page.mouse.move(...(await this.onScreen(place)));
  }

  /** @param {Place} place @param {Held & {count?: number}} [options] */
  async click(place, { keys, count = 1 } = {}) {
    const [x, y] = await this.onScreen(place);
    await this.#holding(keys, () => this.page.mouse.click(x, y, { clickCount: count }));
  }

  /** @param {Place} from @param {Place} to @param {Held & {before?: () => Promise<unknown>}} [options]  `before` runs before the button is released */
  async drag(from, to, { keys, before } = {}) {
    const { mouse } = this.page;
    const [start, end] = [await this.onScreen(from), await this.onScreen(to)];
    await this.#holding(keys, async () => {
      await mouse.move(...start);
      await mouse.down();
      await mouse.move(...end, { steps: 2 });
      await before?.();
      await mouse.up();
    });
  }

  /** Presses keys on the canvas, one after the other. @param {string[]} keys  such as Control+z */
  async press(...keys) {
    await this.canvas.focus();
    for (const key of keys) await this.page.keyboard.press(key);
  }

  /** Waits until the status line has a text. @param {string|RegExp} text */
  says(text) {
    return this.status.filter({ hasText: text }).waitFor();
  }

  /** @param {string[]|undefined} keys @param {() => Promise<unknown>} act */
  async #holding(keys = [], act) {
    if (keys.length > 0) await this.canvas.focus();
    for (const key of keys) await this.page.keyboard.down(key);
    await act();
    for (const key of keys) await this.page.keyboard.up(key);
  }
}
