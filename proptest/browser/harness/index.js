// The harness of all browser tests: those of Usher's page (../page), of shops (../shop), of sites behind the gate (../sites), and of
// the console (transport/console/app/test). .ci/steps/browser.sh runs them. To run one file, after `npm ci` in proptest/browser:
//
//   USHER_PROGRAM=/path/to/usher node proptest/browser/page/purchase.test.js
//
// USHER_SCREENSHOTS names a directory for a picture of each state that a test inspects. USHER_TEST_TIMEOUT shortens the wait for
// a failure, in milliseconds. Tests of mail need `mailpit` on the PATH.
export * from './browser.js';
export * from './buyer.js';
export * from './mailpit.js';
export * from './pixels.js';
export * from './program.js';
export * from './server.js';
export * from './site.js';
export * from './visitor.js';
export * from './wait.js';

/**
 * @typedef {import('playwright-core').Browser} Browser
 * @typedef {import('playwright-core').BrowserContextOptions} Device
 * @typedef {import('playwright-core').CDPSession} CDPSession
 * @typedef {import('playwright-core').Locator} Locator
 * @typedef {import('playwright-core').Page} Page
 * @typedef {import('playwright-core').Route} Route
 * @typedef {{after: (cleanUp: () => unknown) => void}} Scope  how long something lives: a test's `t`, or `{ after }` for the whole file
 */
