import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DESKTOP, sharedBrowser } from './browser.js';
import { TIMEOUT } from './wait.js';

const AXE = readFileSync(new URL('../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8');

/** Somebody with a browser profile of their own. The test fails if their page throws, complains in the console, asks another machine, or has a fault that axe finds. */
export class Visitor {
  /** @type {string[]} */
  complaints = [];
  /** Complaints that the test provokes. Chromium makes the first one whenever a busy machine delays a script for 3 s. */
  expected = [/was preloaded using link preload but not used within a few seconds/];
  /** Origins that the test answers itself. @type {string[]} */
  faked = [];
  /** The websockets that the page has opened. @type {import('playwright-core').WebSocket[]} */
  sockets = [];
  /** All levels of WCAG up to 2.2 AA, and what axe advises beyond them. */
  axeTags = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];
  touches = false;

  /**
   * Opens an empty page. Animations are off unless the device says otherwise: without a GPU, their frames cost more than the test.
   *
   * @template {Visitor} T @this {new (page: import('./index.js').Page) => T}
   * @param {import('./index.js').Scope} t @param {import('./index.js').Device} [device] @param {Pick<import('./index.js').Browser, 'newContext'>} [browser]
   */
  static async start(t, device = DESKTOP, browser) {
    const context = await (browser ?? (await sharedBrowser())).newContext({ locale: 'en-GB', reducedMotion: 'reduce', ...device });
    context.setDefaultTimeout(TIMEOUT);
    const visitor = new this(await context.newPage());
    visitor.touches = Boolean(device.hasTouch) && context.browser().browserType().name() === 'chromium'; // Playwright cannot tap in Firefox
    t.after(async () => {
      await context.close();
      assert.deepEqual(visitor.complaints.filter((text) => !visitor.expected.some((pattern) => pattern.test(text))), []);
    });
    await visitor.prepare();
    return visitor;
  }

  /** @param {import('./index.js').Page} page */
  constructor(page) {
    this.page = page;
    page.on('pageerror', (error) => this.complain(error.stack));
    page.on('console', (message) => ['error', 'warning'].includes(message.type()) && this.complain(`${message.text()} ${message.location().url}`));
    page.on('websocket', (socket) => this.sockets.push(socket));
    page.on('request', (request) => {
      const { hostname, origin } = new URL(request.url()); // blob: and data: have no host
      if (hostname && hostname !== '127.0.0.1' && !this.faked.includes(origin)) this.complain(`a request to ${request.url()}`);
    });
  }

  /** Lets a subclass set up the profile, before the first page loads. */
  async prepare() {}

  /** @param {string} text */
  complain(text) {
    this.complaints.push(text);
  }

  /** Waits until an element that matches is there, visible or not. @param {string} selector */
  finds(selector) {
    return this.page.locator(selector).waitFor({ state: 'attached' });
  }

  /** Clicks, or taps on a phone. @param {import('./index.js').Locator} locator */
  use(locator) {
    return this.touches ? locator.tap() : locator.click();
  }

  /** Waits until the page has drawn what has happened so far. */
  twoFrames() {
    return this.page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
  }

  /**
   * Like `page.route`, for a request that a bare key press causes. `page.route` can return before a busy page intercepts, and key
   * presses overtake the change. Locators and navigations wait for the page anyway.
   * @param {string|RegExp} url @param {(route: import('./index.js').Route) => unknown} handler
   */
  async intercept(url, handler) {
    await this.page.route(url, handler);
    await this.page.evaluate(() => {}); // the page runs this after the change
  }

  /** Saves a picture, if USHER_SCREENSHOTS names a directory. @param {string} name @param {import('playwright-core').PageScreenshotOptions} [options] */
  async screenshot(name, options) {
    const folder = process.env.USHER_SCREENSHOTS;
    if (folder) await this.page.screenshot({ path: join(folder, `${name}.png`), ...options });
  }

  /** Checks that the page is accessible and fits the screen, and takes a screenshot. @param {string} name */
  async inspect(name) {
    assert.ok((await this.audit(name, this.axeTags)) > 10, `axe has checked hardly anything on ${name}`);
    await this.fits(name);
  }

  /** Like `inspect` without axe, which takes most of a second: for a state that axe sees in another test. @param {string} name */
  async fits(name) {
    assert.ok(await this.page.evaluate((width) => document.documentElement.scrollWidth <= width, this.page.viewportSize().width), `${name} is wider than the screen`);
    await this.screenshot(name);
  }

  /** Complains of what axe finds, and returns the number of rules that passed. @param {string} name @param {string[]} only  tags, or rules */
  async audit(name, only) {
    if (!(await this.page.evaluate(() => 'axe' in window))) await this.page.evaluate(AXE);
    const { faults, passed } = await this.page.evaluate(runAxe, only);
    this.complaints.push(...faults.map((fault) => `${name}: ${fault}`));
    return passed;
  }
}

/** Runs in the page. Frames are Stripe's, and left out. It returns little, since axe's whole result is slow to transfer. @param {string[]} runOnly */
async function runAxe(runOnly) {
  // Colours in the middle of a transition have no contrast to speak of.
  const roots = [document, ...[...document.querySelectorAll('*')].flatMap((element) => element.shadowRoot ?? [])];
  await Promise.allSettled(roots.flatMap((root) => root.getAnimations()).filter((one) => one instanceof CSSTransition).map((one) => one.finished));
  /** @type {import('axe-core').AxeResults} */
  const { violations, passes } = await /** @type {any} */ (window).axe.run({ runOnly, iframes: false, resultTypes: ['violations'] });
  return { faults: violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.target.flat().join(' ')}: ${node.failureSummary}`)), passed: passes.length };
}
