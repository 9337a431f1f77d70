import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openDesigner } from './support/index.js';

const SEATS = Array.from({ length: 120 }, (_, i) => `<circle cx="${115 + 30 * (i % 20)}" cy="${200 + 45 * Math.floor(i / 20)}" r="12"/>`).join('');
const PLAN = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 800 500"><g fill="none" stroke="black" stroke-width="2"><rect x="200" y="40" width="400" height="100"/>${SEATS}</g></svg>`;

/** The segment of a JPEG file that says that it is to be turned a quarter clockwise. */
const EXIF_TURNED = Buffer.from('ffe10022' + '457869660000' + '4d4d002a00000008' + '0001' + '011200030000000100060000' + '00000000', 'hex');

async function begin(t) {
  const { person, designer } = await openDesigner(t);
  return {
    person,
    designer,
    tracing: async () => (await designer.design()).tracings[0],
    async choose(button, name, content) {
      const [chooser] = await Promise.all([person.page.waitForEvent('filechooser'), person.press(button)]);
      await chooser.setFiles({ name, mimeType: 'application/octet-stream', buffer: Buffer.from(content) });
    },
  };
}

const near = (actual, expected, by) => assert.ok(Math.abs(actual - expected) <= by, `${actual} is not ${expected}`);

test('a plan is chosen, scaled by two seats, moved, shown to buyers and removed', async (t) => {
  const { person, designer, tracing, choose } = await begin(t);
  await person.press('Trace a plan');
  await choose('Choose a picture…', 'plan.pdf', '%PDF-1.7');
  await person.sees('plan.pdf is a PDF document.');
  await person.inspect('designer-tracing-empty');
  await choose('Choose a picture…', 'cut.png', Buffer.from('89504e470d0a1a0a0000', 'hex'));
  await person.sees('cut.png cannot be read');
  await choose('Choose a picture…', 'plan.svg', PLAN);
  await designer.says('Added the plan.');
  const added = await tracing();
  near(added.width / added.height, 1.6, 0.01);

  await person.fill({ 'Rotation (°)': 4 });
  /** @returns {[number, number]} */
  const onPlan = (x, y) => {
    const [u, v, angle] = [((x - 400) * added.width) / 800, ((y - 250) * added.width) / 800, (4 * Math.PI) / 180];
    return [added.x + u * Math.cos(angle) - v * Math.sin(angle), added.y + u * Math.sin(angle) + v * Math.cos(angle)];
  };
  await designer.click(onPlan(115, 200));
  await designer.click(onPlan(685, 200));
  await person.page.getByLabel('Distance').and(person.page.locator(':focus')).waitFor();
  await person.page.keyboard.type('20');
  await person.fill({ 'Make this line horizontal': true });
  await person.inspect('designer-tracing-scale');
  await person.press('Apply scale');
  const scaled = await tracing();
  near(scaled.width, 800 / 3, 1.5);
  near(scaled.rotation, 0, 0.3);

  await person.page.getByLabel('Show it to buyers').click();
  await designer.says('Buyers will see the plan');
  await designer.drag([0, 0], [40, 20]);
  await person.page.getByLabel('Opacity').fill('0.8');
  const { tracings: [moved], drawings: [background] } = await designer.design();
  near(moved.x - scaled.x, 40, 1);
  assert.deepEqual([background.kind, background.x, background.opacity], ['image', moved.x, 0.8]);
  await person.server.call('PUT', '/v1/charts/check?dry_run=true', {
    name: 'Check',
    categories: [{ name: 'Standing' }],
    areas: [{ area_id: 'pit', name: 'Pit', category: 'Standing', capacity: 1 }],
    drawings: [{ kind: 'image', x: 0, y: 0, width: 8, height: 5, url: background.url }],
  });

  await person.press('Remove');
  assert.equal(await tracing(), undefined);
  await designer.press(...Array(5).fill('Control+z'));
  assert.deepEqual([(await tracing()).width, (await designer.design()).drawings], [added.width, []]);
});

test('a large photo that is dropped is turned upright and shrunk, and a plan is scaled by keyboard', async (t) => {
  const { person, designer, tracing, choose } = await begin(t);
  const photo = await person.page.evaluateHandle(async (exif) => {
    const canvas = new OffscreenCanvas(3000, 1000);
    const noise = new ImageData(3000, 1000);
    for (let at = 0; at < noise.data.length; at += 60_000) crypto.getRandomValues(noise.data.subarray(at, at + 60_000));
    canvas.getContext('2d').putImageData(noise, 0, 0);
    const jpeg = await canvas.convertToBlob({ type: 'image/jpeg', quality: 0.9 });
    const transfer = new DataTransfer();
    transfer.items.add(new File([jpeg.slice(0, 2), new Uint8Array(exif), jpeg.slice(2)], 'photo.jpg'));
    return transfer;
  }, [...EXIF_TURNED]);
  await designer.canvas.dispatchEvent('drop', { dataTransfer: photo });
  await designer.says('Added the plan.');
  const kept = await designer.evaluate(async ({ editor }) => {
    const [url] = Object.values(editor.pictures.value);
    const { width, height } = await createImageBitmap(new Blob([Uint8Array.from(atob(url.split(',')[1]), (c) => c.charCodeAt(0))]));
    return { length: url.length, width, height };
  });
  assert.ok(kept.length <= 1_500_000 && kept.height <= 2560, JSON.stringify(kept));
  near(kept.height / kept.width, 3, 0.01);

  await person.page.getByLabel('Show it to buyers').click();
  await designer.says('Buyers will see the plan');
  const { drawings: [background], tracings: [first] } = await designer.design();
  assert.ok(background.url.length <= 2 ** 19);

  await choose('Replace…', 'plan.svg', PLAN);
  await designer.says('Replaced the plan.');
  const { drawings, tracings: [second] } = await designer.design();
  assert.deepEqual([second.width, drawings.map(({ height }) => height)], [first.width, [second.height]]);
  assert.notEqual(drawings[0].url, background.url);

  await person.page.getByRole('button', { name: 'Scale', exact: true }).press('Enter');
  await designer.press('Enter', 'Shift+ArrowRight', 'Enter');
  const apart = await designer.evaluate(({ editor }) => /** @type {any} */ (editor.tool.value).points.value.reduce((a, b) => b.x - a.x));
  await person.fill({ 'Measured in': 'Metres', Distance: 12.5 });
  await person.page.keyboard.press('Enter');
  await designer.says('The plan is now');
  near((await tracing()).width, (second.width * 250) / apart, 1e-6);
});

test('the Snap button is pressed only while points snap', async (t) => {
  const { person, designer, choose } = await begin(t);
  const button = person.page.getByRole('button', { name: 'Snap', exact: true });
  const shows = (pressed, disabled) => person.page.getByRole('button', { name: 'Snap', exact: true, pressed, disabled }).waitFor();
  const isOnGrid = async () => Math.abs((await designer.seats()).at(-1).x % 10) < 1e-6;

  await person.press('Trace a plan');
  await choose('Choose a picture…', 'plan.svg', PLAN);
  await designer.says('Added the plan.');
  await shows(false, true);
  await designer.press('s');
  await designer.click([34, 24]);
  assert.equal(await isOnGrid(), false);
  await shows(false, true);
  assert.equal(await button.getAttribute('title'), 'Tools do not snap over a plan');

  await designer.press('v');
  await shows(true, false);
  await designer.drag([34, 24], [-63, 57]);
  assert.equal(await isOnGrid(), true);

  await designer.press('s', 'Control+z', 'Control+z', 'Control+z');
  await shows(true, false);
  await designer.click([34, 24]);
  assert.equal(await isOnGrid(), true);
});
