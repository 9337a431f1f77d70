import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import axe from 'axe-core';
import readQrCode from 'jsqr';
import { chromium, firefox } from 'playwright-core';
import { PNG } from 'pngjs';
import { TIMEOUT, until } from './programs.js';

export const DESKTOP = { viewport: { width: 1280, height: 800 } };
export const PHONE = { viewport: { width: 375, height: 667 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };

const EVENTS = ['select', 'hold', 'release', 'expire', 'admit', 'book'];

const pathOf = (program) => execFileSync('sh', ['-c', `command -v ${program}`], { encoding: 'utf8' }).trim();

/** Starts the system's Chromium. It can resolve no name, so it reaches only this machine. */
export function startBrowser() {
  return chromium.launch({ executablePath: pathOf('chromium'), args: ['--disable-gpu', '--disable-quic', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'] });
}

/**
 * Starts the system's Firefox, which can resolve no name either. The channel selects WebDriver BiDi, which needs no patched browser.
 * Playwright 1.65 and later send it a command that Firefox ESR 153 does not have.
 */
export function startFirefox() {
  const firefoxUserPrefs = { 'network.dns.disabled': true, 'network.trr.mode': 5, 'network.proxy.type': 0, 'network.connectivity-service.enabled': false };
  return firefox.launch({ channel: 'moz-firefox', executablePath: pathOf('firefox-esr'), firefoxUserPrefs });
}

/** A person with a browser profile of their own. The test fails if their pages throw, complain in the console, ask another machine, or have a fault that axe finds. */
export class Buyer {
  complaints = [];
  /** Origins that the test answers itself. */
  faked = [];
  /** Complaints that the test provokes. Chromium makes the first one whenever a busy machine delays a script for 3 s. @type {RegExp[]} */
  expected = [/was preloaded using link preload but not used within a few seconds/];
  /** The websockets that the pages have opened. */
  sockets = [];

  static async arrive(t, browser, device = DESKTOP) {
    const context = await browser.newContext({ locale: 'en-GB', ...device });
    context.setDefaultTimeout(TIMEOUT);
    await context.addInitScript((names) => {
      window.heard = [];
      for (const name of names) addEventListener(`usher-${name}`, ({ detail }) => window.heard.push({ name, detail }));
    }, EVENTS);
    // Playwright swallows a tap whose target has been redrawn, and taps again at once. That is no double tap, which the elements would ignore.
    await context.addInitScript(() => addEventListener('click', (click) => click.detail > 1 && Object.defineProperty(click, 'detail', { value: 1 }), true));
    const buyer = new Buyer(await context.newPage(), Boolean(device.hasTouch) && browser.browserType() === chromium); // Playwright cannot tap in Firefox
    t.after(async () => {
      await context.close();
      assert.deepEqual(buyer.complaints.filter((text) => !buyer.expected.some((pattern) => pattern.test(text))), []);
    });
    return buyer;
  }

  constructor(page, touches) {
    this.page = page;
    this.touches = touches;
    page.on('pageerror', (error) => this.complaints.push(error.stack));
    page.on('console', (message) => ['error', 'warning'].includes(message.type()) && this.complaints.push(`${message.text()} ${message.location().url}`));
    page.on('websocket', (socket) => this.sockets.push(socket));
    page.on('request', (request) => {
      const { hostname, origin } = new URL(request.url());
      if (hostname !== '127.0.0.1' && !this.faked.includes(origin)) this.complaints.push(`a request to ${request.url()}`);
    });
  }

  /** Opens an event of the sample shop, as somebody who has logged in before. */
  async visit(shop, name, eventId, query = '') {
    await this.logIn(shop, name);
    await this.page.goto(`${shop.origin}/event?id=${eventId}${query}`);
    await this.mapIsReady();
  }

  logIn(shop, name) {
    return this.page.context().addCookies([{ name: 'shop-name', value: name, url: shop.origin }]);
  }

  /** Waits until an element that matches is there, visible or not. */
  finds(selector) {
    return this.page.locator(selector).waitFor({ state: 'attached' });
  }

  mapIsReady() {
    return this.finds('usher-seat-map[data-state=ready][data-live=live]');
  }

  reaches(phase) {
    return this.finds(`usher-checkout[data-phase=${phase}]`);
  }

  /** Clicks, or taps on a phone. */
  use(locator) {
    return this.touches ? locator.tap() : locator.click();
  }

  /** Uses a button of the elements, by its `data-key`. */
  press(key) {
    return this.use(this.page.locator(`[data-key=${key}]`));
  }

  seesWithoutScrolling(key) {
    return until(`the button ${key} to be in sight`, async () => {
      const box = await this.page.locator(`[data-key=${key}]`).boundingBox(); // null while the basket is being rebuilt
      return box && box.y >= 0 && box.y + box.height <= this.page.viewportSize().height;
    });
  }

  /** Waits until one of the matches is on the screen, whole and uncovered, without scrolling. @param {RegExp} [text]  what it must say */
  sees(locator, text = /(?:)/) {
    return until(`${locator} to be in sight with ${text}`, async () => (await locator.evaluateAll(textsInSight)).some((seen) => text.test(seen)));
  }

  hasTitle(text) {
    return until(`the tab's title ${text}`, async () => text.test(await this.page.title()));
  }

  /** Opens the bottom sheet if a control is in it. */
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

  /** Reads a ticket's QR code from a screenshot, as a scanner reads it from the screen. */
  async scan(ticketId) {
    const code = this.page.locator(`.ticket[data-ticket=${ticketId}] svg.qr`);
    await code.waitFor({ state: 'attached' });
    return until(`a readable QR code on ${ticketId}`, async () => {
      if (!(await code.isVisible())) {
        await this.press('ticket-next'); // a narrow list shows one ticket at a time
        await this.#twoFrames();
        return undefined;
      }
      await code.evaluate((svg) => svg.scrollIntoView({ block: 'center', inline: 'center', behavior: 'instant' }));
      const clip = await code.boundingBox();
      if (!clip) return undefined; // it is being redrawn
      const { data, width, height } = PNG.sync.read(await this.page.screenshot({ clip }));
      return readQrCode(data, width, height)?.data;
    });
  }

  #twoFrames() {
    return this.page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
  }

  /** Points at a seat until it is chosen: the first times, the map comes closer. The script only reads where the seat is drawn. */
  async choose(seatId) {
    const map = this.page.locator('usher-seat-map #map');
    await map.evaluate((host) => host.scrollIntoView({ block: 'center', behavior: 'instant' }));
    for (let tries = 0; tries < 5; tries++) {
      const { x, y, inSight, chosen } = await until('a map and a page that stand still', async () => {
        const before = await map.evaluate(whereIs, seatId);
        await this.#twoFrames();
        return isDeepStrictEqual(before, await map.evaluate(whereIs, seatId)) && before;
      });
      if (chosen) return;
      assert.ok(inSight, `${seatId} is outside the part that the map shows`);
      await (this.touches ? this.page.touchscreen.tap(x, y) : this.page.mouse.click(x, y));
      await this.#twoFrames();
    }
    assert.fail(`${seatId} cannot be chosen`);
  }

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

  /** Returns the details of all events of one name that have reached the window. */
  heard(name) {
    return this.page.evaluate((wanted) => window.heard.filter((e) => e.name === wanted).map((e) => e.detail), name);
  }

  /** Waits for an event, and returns the detail of the newest. */
  hears(name) {
    return until(`usher-${name}`, async () => (await this.heard(name)).at(-1));
  }

  /** Takes a screenshot, and has axe check the page with all its rules. Frames are Stripe's, and left out. */
  async inspect(name) {
    const { page } = this;
    await page.waitForTimeout(200); // for transitions
    await page.screenshot({ path: join(process.env.SHOP_SCREENSHOTS, `${name}.png`) });
    await page.evaluate(axe.source);
    const { violations, passes } = await page.evaluate((tags) => window.axe.run({ runOnly: tags, iframes: false, resultTypes: ['violations'] }), AXE_TAGS);
    assert.ok(passes.length > 20, `axe has checked hardly anything on ${name}`);
    this.complaints.push(...violations.flatMap((v) => v.nodes.map((node) => `${name}: ${v.id}: ${node.target.flat().join(' ')}: ${node.failureSummary}`)));
    assert.ok(await page.evaluate((width) => document.documentElement.scrollWidth <= width, page.viewportSize().width), `${name} is wider than the screen`);
  }
}

/** All levels of WCAG up to 2.2 AA, and what axe advises beyond them. */
const AXE_TAGS = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice', 'experimental'];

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
