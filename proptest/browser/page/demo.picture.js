// Makes docs/demo.png, the README's first picture: a rush half-way, just after the leader was killed and the sale has resumed.
// Run it on an idle machine, after `npm ci` in proptest/browser:
//
//   go build ./cmd/usher && USHER_PROGRAM=$PWD/usher node proptest/browser/page/demo.picture.js
//
// The picture has the system's default sans-serif font.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { PNG } from 'pngjs';
import { REPOSITORY } from '../harness/index.js';
import { DemoVisitor, LAPTOP, NODE_FAULTS, startDemo } from './support/demo.js';

test('docs/demo.png', async (t) => {
  const ada = await DemoVisitor.start(t, { ...LAPTOP, locale: 'en-US' });
  ada.expected.push(...NODE_FAULTS);
  await ada.arrive(await startDemo(t));
  await ada.changeEvent('Start the rush');
  await ada.press('join');
  await ada.seesMoreSoldThan(13_000);
  await ada.control('Kill the leader');
  await ada.reads(/Another took over/);
  await ada.seesMoreSoldThan(17_000);
  await ada.control('Check now');
  await ada.reads(/0 seats sold twice0 sales lost/);
  await ada.seesMoreSoldThan(19_000);
  await ada.mapIsReady();
  await ada.page.mouse.move(0, 0);
  const pixels = PNG.sync.read(await ada.page.screenshot());
  assert.doesNotMatch(await ada.panel.textContent(), /machine is busy/);
  // Without an alpha channel and without filters, the file is a fifth smaller than the browser's.
  writeFileSync(join(REPOSITORY, 'docs/demo.png'), PNG.sync.write(pixels, { colorType: 2, filterType: 0, deflateStrategy: 0 }));
});
