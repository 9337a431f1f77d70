/**
 * Usher's client for backends, on Node 20 or later. docs/reference/backend-clients.md describes it.
 *
 * calls.js and index.d.ts are made by `.ci/run generate`: of the API's description, and of the JSDoc of the other files here.
 */
export { UsherError } from '@usherhq/usher';
export { Backend } from './calls.js';
export { buyerToken } from './token.js';
export { verifyWebhook } from './webhook.js';
