/**
 * Usher's client for backends, on Node 26 or later. docs/reference/backend-clients.md describes it.
 *
 * `.ci/run generate` generates calls.js and index.d.ts from the OpenAPI description and the JSDoc of the other files here.
 */
export { UsherError } from '@usherhq/usher';
export { Backend } from './calls.js';
export { buyerToken } from './token.js';
export { verifyWebhook } from './webhook.js';
