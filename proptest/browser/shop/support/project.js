// The tests run in a shop's project, which has the packed npm package. To run one file:
//
//   .ci/shop/project /tmp/shop
//   SHOP_PROJECT=/tmp/shop USHER_PROGRAM=/path/to/usher node proptest/browser/shop/buying.test.js
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';

process.chdir(process.env.SHOP_PROJECT ?? assert.fail('set SHOP_PROJECT to a directory that .ci/shop/project has made'));

/** Imports a module as the project does. @param {string} name */
export const installed = (name) => import(createRequire(resolve('package.json')).resolve(name));

/** Returns an empty directory whose scripts find the project's packages. */
export const folderInProject = () => mkdtempSync(resolve('data-'));

/** @type {typeof import('../../../../transport/web/backend/index.js')} */
export const { Backend, buyerToken } = await installed('@usherhq/usher/backend');
