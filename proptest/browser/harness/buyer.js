import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { readQrCode } from './pixels.js';
import { Visitor } from './visitor.js';
import { until } from './wait.js';

/** A visitor who uses Usher's elements, on its own page or on a shop's. */
export class Buyer extends Visitor {
  async prepare() {
    this.axeTags.push('experimental');
    await this.page.context().addInitScript(listen);
  }

  mapIsReady() {
    return this.finds('usher-seat-map[data-state=ready][data-live=live]');
  }

  /** @param {string} phase */
  reaches(phase) {
    return this.finds(`usher-checkout[data-phase=${phase}]`);
  }

  /** Uses a button of the elements, by its `data-key`. @param {string} key */
  press(key) {
    return this.use(this.page.locator(`[data-key=${key}]`));
  }

  /** @param {string} key */
  seesWithoutScrolling(key) {
    return until(`the button ${key} to be in sight`, async () => {
      const box = await this.page.locator(`[data-key=${key}]`).boundingBox(); // null while the basket is being rebuilt
      return box && box.y >= 0 && box.y + box.height <= this.page.viewportSize().height;
    });
  }

  /** Waits until one of the matches is on the screen, whole and uncovered, without scrolling. @param {import('./index.js').Locator} locator @param {RegExp} [text]  what it must say */
  sees(locator, text = /(?:)/) {
    return until(`${locator} to be in sight with ${text}`, async () => (await locator.evaluateAll(textsInSight)).some((seen) => text.test(seen)));
  }

  /** @param {RegExp} text */
  hasTitle(text) {
    return until(`the tab's title ${text}`, async () => text.test(await this.page.title()));
  }

  /** Opens the bottom sheet if a control is in it. @param {string} key */
  async reveal(key) {
    const control = this.page.locator(`[data-key=${key}]`);
    await control.waitFor({ state: 'attached' });
    const handle = this.page.locator('[data-key=sheet][aria-expanded=false]:visible');
    if (await handle.count()) await this.use(handle);
    await control.waitFor();
  }

  async closeSheet() {
    const handle = this.page.locator('[data-key=sheet][aria-expanded=true]:visible');
    if (!(await handle.count())) return;
    await this.use(handle);
    await this.page.locator('[data-key=sheet][aria-expanded=false]:visible').hover({ trial: true }); // waits until it stands still
  }

  /** Reads a ticket's QR code from a screenshot, as a scanner reads it from the screen. @param {string} ticketId */
  async scan(ticketId) {
    const code = this.page.locator(`.ticket[data-ticket=${ticketId}] svg.qr`);
    await code.waitFor({ state: 'attached' });
    return until(`a readable QR code on ${ticketId}`, async () => {
      if (!(await code.isVisible())) {
        await this.press('ticket-next'); // a narrow list shows one ticket at a time
        await this.twoFrames();
        return undefined;
      }
      await code.evaluate((svg) => svg.scrollIntoView({ block: 'center', inline: 'center', behavior: 'instant' }));
      const clip = await code.boundingBox();
      if (!clip) return undefined; // it is being redrawn
      return readQrCode(await this.page.screenshot({ clip }));
    });
  }

  /** Points at a seat until it is chosen: the first times, the map comes closer. The script only reads where the seat is drawn. @param {string} seatId */
  async choose(seatId) {
    const map = this.page.locator('usher-seat-map #map');
    await map.evaluate((host) => host.scrollIntoView({ block: 'center', behavior: 'instant' }));
    for (let tries = 0; tries < 5; tries++) {
      const { x, y, inSight, chosen } = await until('a map and a page that stand still', async () => {
        const before = await map.evaluate(whereIs, seatId);
        await this.twoFrames();
        return isDeepStrictEqual(before, await map.evaluate(whereIs, seatId)) && before;
      });
      if (chosen) return;
      assert.ok(inSight, `${seatId} is outside the part that the map shows`);
      await (this.touches ? this.page.touchscreen.tap(x, y) : this.page.mouse.click(x, y));
      await this.twoFrames();
    }
    assert.fail(`${seatId} cannot be chosen`);
  }

  /** @param {string} seatId */
  async hold(seatId) {
    await this.choose(seatId);
    await this.press('hold');
    await this.reaches('held');
  }

  /** Books what is held, and returns the booking that the page is told of. */
  async book() {
    await this.press('book');
    await this.reaches('booked');
    return this.hears('book');
  }

  async passQueue() {
    await this.press('join');
    await this.finds('usher-queue[data-queue=admitted]');
  }

  /** Returns the details of all events of one name that have reached the window. @param {string} name */
  heard(name) {
    return this.page.evaluate((wanted) => /** @type {any} */ (window).heard.filter((e) => e.name === wanted).map((e) => e.detail), name);
  }

  /** Waits for an event, and returns the detail of the newest. @param {string} name */
  hears(name) {
    return until(`usher-${name}`, async () => (await this.heard(name)).at(-1));
  }
}

/** Runs in the page. It returns null while the map moves. */
function whereIs(host, seatId) {
  const { chart, view, marks, move, dirty } = host.seatMap;
  if (move || dirty.view) return null;
  const i = chart.ids.indexOf(seatId);
  const [at, box] = [view.toScreen(chart.x[i], chart.y[i]), host.getBoundingClientRect()];
  const inSight = at.x > 0 && at.x < box.width && at.y > 0 && at.y < box.height;
  return { x: box.x + at.x, y: box.y + at.y, inSight, chosen: ['selected', 'mine'].includes(marks.marked.get(i)) };
}

/** Runs in the page. It returns the texts of those elements that a person sees. */
function textsInSight(elements) {
  return elements.filter((element) => {
    const { top, bottom, left, width, height } = element.getBoundingClientRect();
    return height > 1 && top >= 0 && bottom <= innerHeight && element.contains(element.getRootNode().elementFromPoint(left + width / 2, top + height / 2));
  }).map((element) => element.innerText);
}

/** Runs in each page, before its scripts. */
function listen() {
  const { heard } = Object.assign(window, { heard: [] });
  for (const name of ['select', 'hold', 'release', 'expire', 'admit', 'book']) {
    addEventListener(`usher-${name}`, (event) => heard.push({ name, detail: /** @type {CustomEvent} */ (event).detail }));
  }
  // Playwright swallows a tap whose target has been redrawn, and taps again at once. That is no double tap, which the elements would ignore.
  addEventListener('click', (click) => click.detail > 1 && Object.defineProperty(click, 'detail', { value: 1 }), true);
}
