// Reads screenshots.
import jsQR from 'jsqr';
import { PNG } from 'pngjs';

/** @param {Buffer} png @returns {{data: Buffer, width: number, height: number}} with four bytes for each pixel: red, green, blue, alpha */
export const readPixels = (png) => PNG.sync.read(png);

/** Returns the text of the QR code in a picture, if it has one. @param {Buffer} png */
export function readQrCode(png) {
  const { data, width, height } = readPixels(png);
  return jsQR(new Uint8ClampedArray(data), width, height)?.data;
}

/** Returns red, green and blue of a point in the window. @param {import('./index.js').Page} page @param {number} x @param {number} y */
export async function colourAt(page, x, y) {
  return [...readPixels(await page.screenshot({ clip: { x, y, width: 1, height: 1 } })).data.subarray(0, 3)];
}
