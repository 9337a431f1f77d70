import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { basename, join } from 'node:path';
import { after } from 'node:test';
import axe from 'axe-core';
import { chromium } from 'playwright-core';
import { TIMEOUT } from './server.js';

export const DESKTOP = { viewport: { width: 1280, height: 800 } };
export const PHONE = { viewport: { width: 375, height: 667 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };

/** All levels of WCAG up to 2.2 AA, and what axe advises beyond them. */
const AXE_TAGS = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

/** A folder that build.js has written. Its script and style replace the binary's, which then need not be built again. */
const FRESH_BUILD = process.env.CONSOLE_DIST;

const SCREENSHOTS = process.env.CONSOLE_SCREENSHOTS ?? 'screenshots';

/** Returns the options for the system's Chromium. It can resolve no name, so it reaches only this machine. @param {string[]} [flags] */
export function launchOptions(flags = []) {
  const executablePath = execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  return { executablePath, args: ['--disable-gpu', '--disable-quic', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', ...flags] };
}

/** @param {string[]} [flags] */
export const startBrowser = (flags) => chromium.launch(launchOptions(flags));

/** The browser that the tests of a file share. @type {ReturnType<typeof startBrowser>|undefined} */
let shared;
after(async () => (await shared)?.close());

/**
 * @typedef {object} Arrival
 * @property {string|null} [role]  that of the person's key; null: not signed in
 * @property {string} [name]
 * @property {string[]} [venues]
 * @property {import('playwright-core').BrowserContextOptions} [device]
 * @property {import('playwright-core').Browser} [browser]
 */

/** A member of staff with a browser profile of their own. The test fails if their page throws, complains, asks another machine, or has a fault that axe finds. */
export class Person {
  /** @type {string[]} */
  complaints = [];
  /** Complaints that are no faults. The browser reports every response with an error status, and a test checks what the screen makes of it. */
  expected = [/Failed to load resource: (the server responded with a status of 4|net::ERR_ABORTED)/];

  /** @param {import('node:test').TestContext} t @param {import('./server.js').Server} server @param {Arrival} [arrival] */
  static async arrive(t, server, { role = 'admin', name = role, venues, device = DESKTOP, browser } = {}) {
    const context = await (browser ?? (await (shared ??= startBrowser()))).newContext({ locale: 'en-GB', timezoneId: 'Europe/Berlin', reducedMotion: 'reduce', ...device });
    context.setDefaultTimeout(TIMEOUT);
    if (FRESH_BUILD) await context.route(/\/console\/[\w-]+\.(js|css)(\?|$)/, (route) => route.fulfill({ path: join(FRESH_BUILD, basename(new URL(route.request().url()).pathname)), headers: { 'Access-Control-Allow-Origin': '*' } }));
    const person = new Person(await context.newPage(), server);
    t.after(async () => {
      await context.close();
      assert.deepEqual(person.complaints.filter((text) => !person.expected.some((pattern) => pattern.test(text))), []);
    });
    if (role && server.adminKey) await person.signIn((await server.createKey(role, { name, venues })).secret);
    return person;
  }

  /** @param {import('playwright-core').Page} page @param {import('./server.js').Server} server */
  constructor(page, server) {
    this.page = page;
    this.server = server;
    // The hooks of a test run in the order of their registration, so its server ends before the page does.
    const complain = (text) => server.running && this.complaints.push(text);
    page.on('pageerror', (error) => complain(error.stack));
    page.on('console', (message) => ['error', 'warning'].includes(message.type()) && complain(`${message.text()} ${message.location().url}`));
    page.on('request', (request) => /^(blob:|data:|(http|ws)s?:\/\/127\.0\.0\.1[:/])/.test(request.url()) || complain(`a request to ${request.url()}`));
  }

  /** Signs in with a key, at an address whose screen loads nothing. @param {string} key */
  async signIn(key) {
    await this.open('/nowhere');
    await this.fill({ Key: key });
    await this.press('Sign in');
    await this.page.locator('.session-account').waitFor({ state: 'attached' });
  }

  /** Opens a screen. @param {string} path  below /console */
  async open(path) {
    await this.page.goto(`${this.server.base}/console${path}`);
  }

  /** The open dialog, or else the page. */
  async #front() {
    const dialog = this.page.locator('dialog[open]').last();
    return (await dialog.count()) > 0 ? dialog : this.page;
  }

  /** Clicks the button with this name. @param {string|RegExp} name */
  async press(name) {
    await (await this.#front()).getByRole('button', { name, exact: true }).click();
  }

  /** Clicks a button of the screen, and waits for its dialog. @param {string} name */
  async openDialog(name) {
    const dialog = this.page.locator('dialog[open]');
    await dialog.waitFor({ state: 'detached' });
    await this.page.locator('main').getByRole('button', { name, exact: true }).and(this.page.locator(':not([aria-disabled=true])')).click();
    await dialog.waitFor();
  }

  /** Clicks the link with this name, in the screen if it has one, else in the navigation. @param {string|RegExp} name */
  follow(name) {
    return this.page.getByRole('link', { name, exact: true }).last().click();
  }

  /** Fills in fields by their labels: text, an option's label, or whether a box is checked. @param {Record<string, string|number|boolean>} values */
  async fill(values) {
    for (const [label, value] of Object.entries(values)) {
      const field = (await this.#front()).getByLabel(label, { exact: true }).and(this.page.locator('input, select, textarea'));
      if (typeof value === 'boolean') await field.setChecked(value);
      else if (await field.evaluate((element) => element.tagName === 'SELECT')) await field.selectOption({ label: String(value) });
      else await field.fill(String(value));
    }
  }

  /**
   * Like `page.route`, for a request that a bare key press causes. `page.route` can return before a busy page intercepts, and key
   * presses overtake the change. Locators and navigations wait for the page anyway.
   * @param {string|RegExp} url @param {(route: import('playwright-core').Route) => unknown} handler
   */
  async intercept(url, handler) {
    await this.page.route(url, handler);
    await this.page.evaluate(() => {}); // the page runs this after the change
  }

  /** Waits until a text is visible. @param {string|RegExp} text */
  sees(text) {
    return this.page.getByText(text).filter({ visible: true }).first().waitFor();
  }

  /** Takes a screenshot in light and in dark, and has axe check both. @param {string} name */
  async inspect(name) {
    const { page } = this;
    await page.evaluate(axe.source);
    for (const colorScheme of /** @type {const} */ (['dark', 'light'])) {
      await page.emulateMedia({ colorScheme });
      await page.locator(`html[data-theme=${colorScheme}]`).waitFor({ state: 'attached' });
      await page.screenshot({ path: join(SCREENSHOTS, `${name}${colorScheme === 'dark' ? '.dark' : ''}.png`), fullPage: true });
      const runOnly = colorScheme === 'dark' ? { type: 'rule', values: ['color-contrast'] } : { type: 'tag', values: AXE_TAGS }; // only colours differ
      const { violations, passes } = await page.evaluate((only) => /** @type {any} */ (window).axe.run({ runOnly: only, resultTypes: ['violations'] }), runOnly);
      assert.ok(passes.length > 0, `axe has checked nothing on ${name}`);
      this.complaints.push(...violations.flatMap((v) => v.nodes.map((node) => `${name}, ${colorScheme}: ${v.id}: ${node.target.flat().join(' ')}: ${node.failureSummary}`)));
    }
    assert.ok(await page.evaluate((width) => document.documentElement.scrollWidth <= width, page.viewportSize().width), `${name} is wider than the screen`);
    assert.equal(await page.locator('b').filter({ hasText: /^x$/ }).count(), 0, `${name} shows a name as markup`);
  }

  /**
   * Opens a screen while a request hangs and then fails, inspects both states, and lets the person try again.
   *
   * @param {string} name @param {string} path @param {RegExp} request  matches the URL of the screen's main read
   */
  async inspectLoadingAndFailed(name, path, request) {
    const { promise: released, resolve: release } = deferred();
    const problem = { status: 500, code: 'internal', title: 'Internal error', detail: 'the server has failed', retryable: false };
    this.expected.push(/status of 500/);
    await this.page.route(request, (route) => released.then(() => route.fulfill({ status: 500, contentType: 'application/problem+json', json: problem })));
    await this.open(path);
    await this.page.locator('main .loading').first().waitFor();
    await this.inspect(`${name}-loading`);
    release();
    await this.sees('The server has failed.');
    await this.inspect(`${name}-failed`);
    await this.page.unroute(request);
    const failures = this.page.getByRole('alert').filter({ hasText: 'The server has failed.' });
    await failures.getByRole('button', { name: 'Try again' }).evaluateAll((buttons) => buttons.forEach((button) => /** @type {HTMLElement} */ (button).click()));
    await failures.first().waitFor({ state: 'detached' });
  }
}

function deferred() {
  let resolve = () => {};
  const promise = new Promise((done) => (resolve = () => done(undefined)));
  return { promise, resolve };
}
