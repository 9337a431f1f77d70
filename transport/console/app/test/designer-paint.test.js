import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MARKUP, openDesigner, PHONE, PLAYHOUSE, until } from './support/index.js';

async function open(t, device) {
  const { person, designer } = await openDesigner(t, { ...PLAYHOUSE, focal_points: [{ x: 5, y: -4 }] }, device);
  await person.openTab('Paint');
  const seatsWith = async (has) => (await designer.seats()).filter(has).map(({ seat_id }) => seat_id).join(' ');
  const pot = (name, pressed) => person.page.getByRole('button', { name, exact: true }).and(person.page.locator(`[aria-pressed=${pressed}]`)).waitFor();
  return { person, designer, seatsWith, pot };
}

test('categories and marks are painted on the selection, and by brush', async (t) => {
  const { person, designer, seatsWith, pot } = await open(t);
  await designer.select(['A-1', 'F-1', 'pit']);
  await pot('Stalls', 'mixed');
  await person.fill({ 'New category': MARKUP });
  await person.press('Add');
  await pot(MARKUP, 'true');
  assert.equal(await seatsWith(({ category }) => category === MARKUP), 'A-1 F-1');
  assert.deepEqual(await designer.evaluate(({ editor }) => [editor.design.value.areas[0].category, editor.category.value]), [MARKUP, MARKUP]);
  await person.press('Wheelchair');
  await designer.select(['A-1', 'A-2']);
  await pot('Wheelchair', 'mixed');
  await person.inspect('designer-paint');
  await person.press('Wheelchair');
  assert.equal(await seatsWith((seat) => seat.accessible), 'A-1 A-2 F-1');
  await person.press('Wheelchair');
  assert.equal(await seatsWith((seat) => seat.accessible), 'F-1');

  await person.press('Deselect');
  await person.press('Standing');
  const [from, to] = [await designer.placeOf('C-2'), await designer.placeOf('C-7')];
  const standing = () => seatsWith(({ category }) => category === 'Standing');
  await designer.drag(from, to, { before: async () => assert.equal(await standing(), '') });
  assert.equal(await standing(), 'C-2 C-3 C-4 C-5 C-6 C-7');
  await designer.press('Control+z');
  assert.equal(await standing(), '');

  await person.press('Restricted view');
  await designer.drag(from, to);
  await designer.click(from, { keys: ['Shift'] });
  await person.fill({ Erase: true });
  await designer.hover(to);
  await designer.press('Enter');
  assert.equal(await seatsWith((seat) => seat.restricted_view), 'C-3 C-4 C-5 C-6');
  await person.inspect('designer-brush');
  await person.openTab('Label');
  assert.equal(await designer.evaluate(({ editor }) => editor.tool.value), undefined);
});

test('a category is renamed, coloured, moved and deleted', async (t) => {
  const { person, designer, seatsWith, pot } = await open(t, PHONE);
  await person.press('Balcony');
  await person.press('Edit Balcony');
  await person.fill({ 'Category name': 'Stalls' });
  await person.sees('Another category has this name.');
  await person.fill({ 'Category name': 'Circle', 'Name for buyers': 'Dress circle', Pink: true });
  await pot('Circle', 'true');
  await person.press('Move up');
  assert.deepEqual((await designer.design()).categories[0], { name: 'Circle', display_name: 'Dress circle', color: '#cc79a7' });
  assert.equal(await designer.evaluate(({ editor }) => editor.category.value), 'Circle');
  await person.inspect('designer-category-phone');
  await person.press('Delete the category');
  await person.fill({ 'Its 36 places get': 'Standing' });
  await person.press('Delete');
  assert.deepEqual((await designer.design()).categories.map(({ name }) => name), ['Stalls', 'Standing']);
  assert.match(await seatsWith(({ category }) => category === 'Standing'), /^F-1 .* H-12$/);
  await designer.says('Tap to select');
});

test('the order of sale follows the focal point', async (t) => {
  const { person, designer } = await open(t);
  await designer.select(['B-1']);
  await person.press('Wheelchair');
  await person.fill({ 'Show the order of sale': true });
  await person.sees('The best seat is Stalls, row A, seat 6.');
  await person.sees('Sold last, of 95');
  await person.press('Select the focal point');
  await person.keys('ArrowRight', 'ArrowRight');
  await person.sees('The best seat is Stalls, row A, seat 7.');
  await person.inspect('designer-best');

  const colourAt = (id) => designer.placeOf(id).then(([x, y]) => designer.evaluate(({ host, view }, at) => {
    const { x: left, y: top } = view.toScreen(at);
    const pixel = new OffscreenCanvas(1, 1).getContext('2d');
    pixel.drawImage(/** @type {HTMLCanvasElement} */ (host.querySelector('.designer-overlay')), -Math.round(left), -Math.round(top - 0.75 * view.seatRadius)); // above the rank
    return pixel.getImageData(0, 0, 1, 1).data.join();
  }, { x, y }));
  const first = await colourAt('A-7');
  assert.notEqual(await colourAt('H-1'), first);
  const [focus, [x, y]] = [(await designer.design()).focalPoints[0], await designer.placeOf('H-1')];
  await designer.drag([focus.x, focus.y], [x - 20, y + 20], {
    async before() {
      await person.sees('The best seat is Balcony, row H, seat 1.');
      await until('the colours to follow', async () => (await colourAt('H-1')) === first);
    },
  });
  await person.fill({ 'Buyers ask for': 'Stalls' });
  await person.sees('The best seat is Stalls, row E, seat 1.');
});
