/** The longest side of a picture as it is kept, pixels. A photo's 50 megapixels would take 200 MB, and slow down every tile. */
const LONGEST = 2560;

/** Loads a chart's pictures when they are first drawn. The map does not wait for them, and works without one that fails. */
export class Pictures {
  /** By URL; null while it loads, or if it has failed. @type {Map<string, ImageBitmap|null>} */
  #loaded = new Map();

  /** @param {() => void} onLoad */
  constructor(onLoad) {
    this.onLoad = onLoad;
  }

  /** @param {string} url @returns {ImageBitmap|null} */
  get(url) {
    if (!this.#loaded.has(url)) {
      this.#loaded.set(url, null);
      load(url).then((picture) => {
        this.#loaded.set(url, picture);
        this.onLoad();
      }, () => console.warn(`usher: the chart's picture ${url.slice(0, 200)} cannot be loaded. A Content Security Policy must allow it in img-src`));
    }
    return this.#loaded.get(url);
  }
}

async function load(url) {
  const picture = await createImageBitmap(await (url.startsWith('data:') ? bytesOf(url) : imageAt(url)));
  const factor = LONGEST / Math.max(picture.width, picture.height);
  if (factor >= 1) return picture;
  const small = await createImageBitmap(picture, { resizeWidth: Math.ceil(picture.width * factor), resizeHeight: Math.ceil(picture.height * factor), resizeQuality: 'medium' });
  picture.close();
  return small;
}

/** A `data:` URL is decoded here, so that a page's policy need not allow such images. */
function bytesOf(url) {
  return new Blob([Uint8Array.from(atob(url.slice(url.indexOf(',') + 1)), (c) => c.charCodeAt(0))]);
}

/** An image element needs no CORS headers from the picture's host. That host does not learn the page's address. */
async function imageAt(url) {
  const image = Object.assign(new Image(), { referrerPolicy: 'no-referrer', fetchPriority: 'low' });
  image.src = url;
  await image.decode();
  return image;
}
