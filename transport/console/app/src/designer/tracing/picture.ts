// Turns a file into a picture that is small enough to keep in a draft or in a chart.
import { t } from '../../text/t';
import { HEAD_BYTES, typeOf, whyNot } from './filetype';
import type { Size } from './placement';

/** The longest side, pixels. The buyers' map keeps no more. */
const LONGEST = 2560;
/** Below this, a plan cannot be read. */
const SHORTEST = 320;
/** The most characters of a tracing's data: URL. */
const TRACING_BYTES = 1_500_000;
const FILE_MEGABYTES = 50;

export interface Picture extends Size {
  url: string;
}

type Source = ImageBitmap | HTMLImageElement;

/** Rejects with an error whose message tells the person what to do. */
export async function readPicture(file: File): Promise<Picture> {
  const { name } = file;
  const head = await file.slice(0, HEAD_BYTES).arrayBuffer().catch((cause: unknown) => {
    throw new Error(t('{name} cannot be opened. Choose a file, and not a folder.', { name }), { cause });
  });
  const type = typeOf(new Uint8Array(head));
  const problem = whyNot(type, name) ?? (file.size > FILE_MEGABYTES * 1e6 && t('{name} is larger than {limit} MB. Save it with fewer pixels, and choose it again.', { name, limit: FILE_MEGABYTES }));
  if (problem) throw new Error(problem);
  try {
    const isVector = type === 'image/svg+xml';
    const source = isVector ? await decodeVector(file) : await createImageBitmap(file, { imageOrientation: 'from-image' });
    return (await encode(source, TRACING_BYTES, isVector))!;
  } catch (cause) {
    throw new Error(t('{name} cannot be read: it is corrupt, or too large for this browser. Save it again as PNG or JPEG, and choose that.', { name }), { cause });
  }
}

/** Returns a data: URL of at most `bytes` characters, or undefined if the picture would become too small to read. */
export async function shrunk(url: string, bytes: number): Promise<string | undefined> {
  if (url.length <= bytes) return url;
  const file = new Blob([Uint8Array.from(atob(url.slice(url.indexOf(',') + 1)), (c) => c.charCodeAt(0))]);
  return (await encode(await createImageBitmap(file), bytes))?.url;
}

/** An image element runs none of an SVG file's scripts, and fetches nothing that it refers to. */
export async function decodeVector(file: File): Promise<HTMLImageElement> {
  const image = new Image();
  image.src = URL.createObjectURL(new Blob([file], { type: 'image/svg+xml' }));
  await image.decode().finally(() => URL.revokeObjectURL(image.src));
  return image;
}

async function encode(source: Source, bytes: number, enlarge = false): Promise<Picture | undefined> {
  const longest = Math.max(source.width, source.height);
  try {
    for (let side = enlarge ? LONGEST : Math.min(longest, LONGEST); ; side *= 0.75) {
      const canvas = painted(source, side / longest);
      // A browser that cannot write WebP writes PNG instead, which suits a drawing but not a photo.
      for (const [type, quality] of [['image/webp', 0.85], ['image/jpeg', 0.7]] as const) {
        const url = await dataUrlOf(canvas, type, quality);
        if (url.length <= bytes) return { url, width: canvas.width, height: canvas.height };
      }
      if (side < SHORTEST) return undefined;
    }
  } finally {
    if ('close' in source) source.close();
  }
}

/** The ground is white, because black lines on nothing would vanish in a dark theme. */
export function painted(source: Source, factor: number): HTMLCanvasElement {
  const [width, height] = [source.width, source.height].map((length) => Math.max(1, Math.round(length * factor)));
  const canvas = Object.assign(document.createElement('canvas'), { width, height });
  const g = Object.assign(canvas.getContext('2d')!, { fillStyle: '#fff', imageSmoothingQuality: 'high' });
  g.fillRect(0, 0, width, height);
  g.drawImage(source, 0, 0, width, height);
  return canvas;
}

function dataUrlOf(canvas: HTMLCanvasElement, type: string, quality: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result as string);
    reader.onerror = () => reject(reader.error);
    canvas.toBlob((blob) => (blob ? reader.readAsDataURL(blob) : reject(new Error('The canvas cannot be encoded.'))), type, quality);
  });
}
