// Starts the system's browsers. They can resolve no name, so they reach only this machine.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import { after } from 'node:test';

export const DESKTOP = { viewport: { width: 1280, height: 800 } };
export const PHONE = { viewport: { width: 375, height: 667 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };

const CHROMIUM_FLAGS = [
  '--disable-gpu', '--disable-quic', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  // A test's page ends before optimizing its scripts has paid off. A benchmark needs the browser that people have.
  ...(process.argv[1].endsWith('.bench.js') ? [] : ['--js-flags=--no-turbofan --no-maglev']),
];

/** Loading it takes a second, or half as long again by `import`, and some test files need no browser. @returns {typeof import('playwright-core')} */
const playwright = () => createRequire(import.meta.url)('playwright-core');

/** @param {string} program */
const pathOf = (program) => process.env.PATH.split(delimiter).map((folder) => join(folder, program)).find(existsSync) ?? assert.fail(`install ${program}`);

/** Starts a Chromium that the caller closes. The headless shell has no user interface to build for each profile. @param {string[]} [flags] */
export function startChromium(flags = []) {
  return playwright().chromium.launch({ executablePath: pathOf('chromium-headless-shell'), args: [...CHROMIUM_FLAGS, ...flags] });
}

/** A Chromium that starts anew for each visitor, with the same profile on disk. @param {string} profile @returns {Pick<import('./index.js').Browser, 'newContext'>} */
export const chromiumWithProfile = (profile) => ({
  newContext: (device) => playwright().chromium.launchPersistentContext(profile, { executablePath: pathOf('chromium-headless-shell'), args: CHROMIUM_FLAGS, ...device }),
});

/**
 * Starts a Firefox that the caller closes. The channel selects WebDriver BiDi, which needs no patched browser. Playwright 1.65 and
 * later send it a command that Firefox ESR 153 does not have.
 */
export function startFirefox() {
  const firefoxUserPrefs = { 'network.dns.disabled': true, 'network.trr.mode': 5, 'network.proxy.type': 0, 'network.connectivity-service.enabled': false };
  return playwright().firefox.launch({ channel: 'moz-firefox', executablePath: pathOf('firefox-esr'), firefoxUserPrefs });
}

/** @type {ReturnType<typeof startChromium>|undefined} */
let shared;
after(async () => (await shared)?.close());

/** Returns the Chromium that the tests of a file share. */
export const sharedBrowser = () => (shared ??= startChromium());
