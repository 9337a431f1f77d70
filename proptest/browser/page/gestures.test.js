// The map under a mouse and under fingers.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { phone, visit } from './support/buyer.js';
import { STADIUM, THEATRE, upTo, Venue } from './support/venue.js';

const venue = await Venue.start({ after });
const [theatre, stadium] = [await venue.night(THEATRE), await venue.night(STADIUM)];

/** Returns a buyer whose map is one part of a page that scrolls. */
async function inLongPage(t, device) {
  const buyer = await visit(t, theatre, device);
  await buyer.run(({ $ }) => {
    $('usher-seat-map').removeAttribute('greedy');
    document.body.style.marginBottom = '2000px';
  });
  await buyer.twoFrames();
  await buyer.map.isStill();
  await buyer.run(({ map, kept }) => (kept.ty = map.view.ty));
  return buyer;
}

/** @type {import('./support/buyer.js').Script} */
const movement = ({ map, kept }) => ({ page: scrollY, map: map.view.ty !== kept.ty });

test('the wheel scrolls the page around the map, and with Ctrl zooms the map', async (t) => {
  const ada = await inLongPage(t);
  const { mouse, keyboard } = ada.page;
  await ada.page.hover('#map');
  await Promise.all([ada.until(({ $ }) => !$('.advice').hidden), mouse.wheel(0, 60)]);
  await ada.gets(movement, { page: 60, map: false });
  await keyboard.down('Control');
  await mouse.wheel(0, 60);
  await ada.gets(movement, { page: 60, map: true });
});

test('two fingers move the map, and one the page around it', async (t) => {
  const ada = await inLongPage(t, phone(390, 844));
  const { x, y } = await ada.map.middle();
  const swipeUp = (...fingers) => ada.map.touch(...upTo(6).map((step) => fingers.map((left) => [left, y - 15 * step])));
  await swipeUp(x - 40, x + 40);
  await ada.gets(movement, { page: 0, map: true });
  await swipeUp(x);
  await ada.until(() => scrollY > 0);
  await ada.reads('.advice', /two fingers/);
});

test('a scaled map is hit where it is seen', async (t) => {
  const ada = await visit(t, theatre);
  await ada.map.isStill();
  const [x, y] = await ada.run(({ $, map: { view, chart, host } }, i) => {
    $('usher-seat-map').style.scale = 0.7;
    const [at, box] = [view.toScreen(chart.x[i], chart.y[i]), host.getBoundingClientRect()];
    return [box.x + 0.7 * at.x, box.y + 0.7 * at.y];
  }, await ada.map.indexOf('Stalls-3-6'));
  await ada.page.mouse.click(x, y);
  await ada.map.marks('selected', ['Stalls-3-6']);
});

test('the tooltip goes when the map moves', async (t) => {
  const ada = await visit(t, stadium);
  await ada.map.isStill();
  const [x, y] = await ada.run(({ onScreen, map: { chart: { sections: [first] } } }) => onScreen(first.x, first.y));
  await ada.page.mouse.move(x, y);
  await ada.finds('.tip:not([hidden])');
  await ada.keysAt('#map', 'ArrowLeft');
  await ada.finds('.tip[hidden]');
});

test('a tap between seats chooses the nearest, and a double tap only zooms', async (t) => {
  const ada = await visit(t, theatre, phone(390, 750));
  const [near, far] = [await ada.map.show('Stalls-3-5'), await ada.map.show('Stalls-4-6')];
  await Promise.all([ada.reads('.tip:not([hidden]) .price', '€50.00'), ada.map.touch([near.map((at, k) => at + 0.45 * (far[k] - at))])]);
  await ada.map.marks('selected', ['Stalls-3-5']);
  await ada.finds('.tip[hidden]');

  // An event has the time at which it was made, so a slow machine does not part these taps.
  await ada.run(({ map, kept }, [clientX, clientY]) => {
    kept.scale = map.view.scale;
    const finger = { clientX, clientY, pointerType: 'touch', pointerId: 1 };
    const events = ['down', 'up', 'down', 'up'].map((way) => new PointerEvent(`pointer${way}`, finger));
    for (const event of events) map.host.dispatchEvent(event);
  }, await ada.map.show('Stalls-1-4'));
  await ada.until(({ map, kept }) => map.view.scale > kept.scale);
  await ada.map.marks('selected', ['Stalls-3-5']);
});

test('close up an inset names the section, and a pinch keeps what is between the fingers', async (t) => {
  const ada = await visit(t, stadium, phone(390, 750));
  await ada.finds('.inset[hidden]');
  await ada.map.zoomTo('west-3-4-5', 22);
  await ada.reads('.inset:not([hidden]) b', 'west-3');
  const { x, y } = await ada.map.middle();
  const betweenFingers = () => ada.run(({ map: { view } }) => view.toWorld(view.width / 2 + 30, view.height / 2 - 40));
  const before = await betweenFingers();
  await ada.map.touch(...[40, 70].map((apart) => [[x + 30 - apart, y - 40], [x + 30 + apart, y - 40]]));
  await ada.gets(({ map }) => map.view.pitch.toFixed(1), '38.5'); // 22 × 70 / 40
  const now = await betweenFingers();
  assert.ok(Math.hypot(now.x - before.x, now.y - before.y) < 0.1);
});
