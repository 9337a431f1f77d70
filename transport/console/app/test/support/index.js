// What the console's browser tests use: the harness of all browser tests, and what only the console needs.
export * from '../../../../../proptest/browser/harness/index.js';
export { Actions } from './actions.js';
export * from './camera.js';
export * from './crowd.js';
export * from './designer.js';
export * from './drafts.js';
export * from './network.js';
export * from './person.js';
export * from './provider.js';
export * from './venue.js';
