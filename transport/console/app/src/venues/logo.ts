import { send } from '../api/client';
import { HEAD_BYTES, typeOf } from '../designer/tracing/filetype';
import { decodeVector, painted } from '../designer/tracing/picture';
import { t } from '../text/t';
import type { Profile } from './known';

/** The server's limit. */
const MOST_BYTES = 60 * 1024;
/** The longest side, pixels: enough for the head of a message on a dense screen. */
const LONGEST = 600;

/** Turns any picture that the browser can decode into a PNG or JPEG that the server accepts. That also drops a photo's location. */
export async function logoOf(file: File): Promise<Blob> {
  try {
    const isVector = typeOf(new Uint8Array(await file.slice(0, HEAD_BYTES).arrayBuffer())) === 'image/svg+xml';
    const source = isVector ? await decodeVector(file) : await createImageBitmap(file, { imageOrientation: 'from-image' });
    const longest = Math.max(source.width, source.height);
    for (let side = isVector ? LONGEST : Math.min(longest, LONGEST); ; side *= 0.75) {
      const canvas = painted(source, side / longest);
      for (const type of ['image/png', 'image/jpeg']) {
        const logo = await new Promise<Blob>((resolve, reject) => canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error('The canvas cannot be encoded.'))), type, 0.85));
        if (logo.size < MOST_BYTES) return logo;
      }
    }
  } catch (cause) {
    throw new Error(t('This browser cannot read {name} as a picture. Save it as PNG or JPEG, and choose that.', { name: file.name }), { cause });
  }
}

/** By hash. While an image is kept, another with its address is complete at once, which printing needs. */
const loaded = new Map<string, HTMLImageElement>();

/** Returns a blob: URL of a venue's logo; '' if it has none. */
export async function loadLogo({ venue_id, logo_sha256: sha256 }: Profile): Promise<string> {
  if (!sha256) return '';
  if (!loaded.has(sha256)) {
    const response = await send('GET', '/v1/venues/{venue_id}/logo', { path: { venue_id }, query: { sha256 } });
    const image = Object.assign(new Image(), { src: URL.createObjectURL(await response.blob()) });
    await image.decode();
    loaded.set(sha256, image);
  }
  return loaded.get(sha256)!.src;
}
