import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { DESKTOP, Visitor } from '../../../../../proptest/browser/harness/index.js';

/** A folder that build.js has written. Its script and style replace the binary's, which then need not be built again. */
const FRESH_BUILD = process.env.CONSOLE_DIST;

/** Lets a request reach the server, and its response get lost. @param {import('./index.js').Route} route */
export const loseResponse = (route) => route.fetch().then(() => route.abort());

/**
 * @typedef {object} Arrival
 * @property {string|null} [role]  that of the person's key; null: not signed in
 * @property {string} [name]
 * @property {string[]} [venues]
 * @property {import('./index.js').Device} [device]
 * @property {Pick<import('./index.js').Browser, 'newContext'>} [browser]
 * @property {import('./network.js').Network} [network]  needed for `goOffline`
 */

/** A member of staff at the console. */
export class Person extends Visitor {
  /** @type {import('./index.js').Server} */
  server;
  /** @type {import('./network.js').Network | undefined} */
  #network;
  /** The kinds of the questions that the browser has asked, such as before unsaved changes are lost. @type {string[]} */
  questions = [];
  /** How the person responds to them. */
  agrees = true;

  /** @param {import('node:test').TestContext} t @param {import('./index.js').Server} server @param {Arrival} [arrival] */
  static async arrive(t, server, { role = 'admin', name = role, venues, device = DESKTOP, browser, network } = {}) {
    const person = await Person.start(t, { timezoneId: 'Europe/Berlin', ...device }, browser);
    person.server = server;
    person.#network = network;
    if (role && server.adminKey) await person.#startSession((await server.createKey(role, { name, venues })).secret);
    return person;
  }

  /** Leaves in the profile what `signIn` does, without loading the console once more for each test. @param {string} key */
  async #startSession(key) {
    await this.open('/icon.svg');
    await this.page.evaluate(async (body) => {
      const response = await fetch('/v1/sign-in', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
      if (!response.ok) throw new Error(await response.text());
      const { session_id, key_id } = await response.json();
      localStorage.setItem('usher-console-session', JSON.stringify({ session_id, key_id }));
    }, JSON.stringify({ key }));
  }

  async prepare() {
    this.page.on('dialog', (dialog) => {
      this.questions.push(dialog.type());
      (this.agrees ? dialog.accept() : dialog.dismiss()).catch(() => {}); // the page may have closed
    });
    // The browser reports every response with an error status, and a test checks what the screen makes of it.
    this.expected.push(/Failed to load resource: (the server responded with a status of 4|net::ERR_ABORTED)/);
    if (!FRESH_BUILD) return;
    const headers = { 'Access-Control-Allow-Origin': '*' };
    await this.page.context().route(/\/console\/[\w-]+\.(js|css)(\?|$)/, (route) => route.fulfill({ path: join(FRESH_BUILD, basename(new URL(route.request().url()).pathname)), headers }));
  }

  /** The hooks of a test run in the order of their registration, so its server ends before the page does. @param {string} text */
  complain(text) {
    if (this.server.running) super.complain(text);
  }

  /** Cuts the person's network, and tells the page so. */
  async goOffline() {
    assert.ok(this.#network, 'the person has arrived without a network');
    await this.page.context().setOffline(true);
    this.#network.cut();
  }

  async goOnline() {
    this.#network?.restore();
    await this.page.context().setOffline(false);
  }

  /** Signs in with a key, at an address whose screen loads nothing. @param {string} key */
  async signIn(key) {
    await this.open('/nowhere');
    await this.fill({ Key: key });
    await this.press('Sign in');
    await this.finds('.session-account');
  }

  /** Opens a one-time link, and agrees to use it. @param {string} link */
  async signInWithLink(link) {
    await this.page.goto(link);
    await this.press('Sign in with the link');
  }

  /** Opens a screen. @param {string} path  below /console */
  async open(path) {
    await this.page.goto(`${(this.#network ?? this.server).base}/console${path}`);
  }

  /** The open dialog, or else the page. An action that waits follows a dialog that opens or closes meanwhile. */
  get #front() {
    return this.page.locator('body, dialog[open]').last();
  }

  /** Clicks the button with this name. @param {string|RegExp} name */
  async press(name) {
    await this.#front.getByRole('button', { name, exact: true }).click();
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
      const field = this.#front.getByLabel(label, { exact: true }).and(this.page.locator('input, select, textarea'));
      if (typeof value === 'boolean') await field.setChecked(value);
      else if (await field.evaluate((element) => element.tagName === 'SELECT')) await field.selectOption({ label: String(value) });
      else await field.fill(String(value));
    }
  }

  /** @param {string} name */
  openTab(name) {
    return this.page.getByRole('tab', { name }).click();
  }

  /** Presses keys wherever the focus is, one after the other. @param {string[]} keys  such as Control+z */
  async keys(...keys) {
    for (const key of keys) await this.page.keyboard.press(key);
  }

  /** Chooses a file in the field with this label. @param {string} label @param {string} name @param {string|Buffer} content */
  upload(label, name, content, mimeType = 'text/csv') {
    return this.page.getByLabel(label, { exact: true }).setInputFiles({ name, mimeType, buffer: Buffer.from(content) });
  }

  /** Presses a button, and returns the file that it saves. @param {string|import('./index.js').Locator} button */
  async download(button) {
    const [file] = await Promise.all([this.page.waitForEvent('download'), typeof button === 'string' ? this.press(button) : button.click()]);
    const path = await file.path();
    return { name: file.suggestedFilename(), path, text: readFileSync(path, 'utf8') };
  }

  /** Returns the scripts that the page has loaded, by their names without the hash. */
  async scripts() {
    const paths = await this.page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => new URL(name).pathname));
    return paths.flatMap((path) => /(\w+)(-\w+)?\.js$/.exec(path)?.[1] ?? []);
  }

  /** Waits until a text is visible. @param {string|RegExp} text */
  sees(text) {
    return this.page.getByText(text).filter({ visible: true }).first().waitFor();
  }

  /** Also checks the dark theme, in which only the colours differ. @param {string} name */
  async inspect(name) {
    await this.#prefer('dark');
    assert.ok(await this.audit(`${name}, dark`, ['color-contrast']), `axe has checked nothing on ${name}`);
    await this.screenshot(`${name}.dark`);
    await this.#prefer('light');
    await super.inspect(name);
    assert.equal(await this.page.locator('b').filter({ hasText: /^x$/ }).count(), 0, `${name} shows a name as markup`);
  }

  /** Inspects a desktop's screen, and checks that it also fits a phone. @param {string} name */
  async inspectAlsoNarrow(name) {
    await this.inspect(name);
    await this.page.setViewportSize({ width: 390, height: 780 });
    await this.fits(`${name}-390`);
    await this.page.setViewportSize(DESKTOP.viewport);
  }

  /** @param {'light'|'dark'} colorScheme */
  async #prefer(colorScheme) {
    await this.page.emulateMedia({ colorScheme });
    await this.page.waitForFunction((theme) => document.documentElement.dataset.theme === theme, colorScheme);
  }

  /** @param {string} name */
  screenshot(name) {
    return super.screenshot(name, { fullPage: true });
  }

  /**
   * Opens a screen while a request hangs and then fails, inspects both states, and lets the person try again.
   *
   * @param {string} name @param {string} path @param {RegExp} request  matches the URL of the screen's main read
   */
  async inspectLoadingAndFailed(name, path, request) {
    /** @type {PromiseWithResolvers<void>} */
    const { promise: released, resolve: release } = Promise.withResolvers();
    const problem = { status: 500, code: 'internal', title: 'Internal error', detail: 'the server has failed', retryable: false };
    this.expected.push(/status of 500/);
    await this.page.route(request, (route) => released.then(() => route.fulfill({ status: 500, contentType: 'application/problem+json', json: problem })));
    await this.open(path);
    await this.page.locator('main .loading').first().waitFor();
    await this.fits(`${name}-loading`); // all screens have the same spinner, which designer-loading.test.js inspects
    release();
    await this.sees('The server has failed.');
    await this.inspect(`${name}-failed`);
    await this.page.unroute(request);
    const failures = this.page.getByRole('alert').filter({ hasText: 'The server has failed.' });
    await failures.getByRole('button', { name: 'Try again' }).evaluateAll((buttons) => buttons.forEach((button) => /** @type {HTMLElement} */ (button).click()));
    await failures.first().waitFor({ state: 'detached' });
  }
}
