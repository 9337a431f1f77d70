// What the server accepts in a chart: see engine/chart and transport/charts/limits.go. test/designer-model.test.js compares the two.

export const LIMITS = {
  seats: 1_000_000,
  rows: 200_000,
  sections: 20_000,
  areas: 2_048,
  categories: 10_000,
  drawings: 20_000,
  /** Of all polygons and lines together. */
  points: 200_000,
  images: 32,
  /** Of all data: URLs together. */
  imageBytes: 1 << 20,
  /** Of the chart as JSON. */
  bytes: 32 << 20,
  /** Of all ids, names and views. A section's name counts once for each of its rows. */
  textBytes: 64 << 20,
} as const;

/** Code points of a name, a number or a text. */
export const MAX_TEXT = 128;
/** People in a standing area. */
export const MAX_CAPACITY = 1_000_000;
/** Seats in a row that is sold whole. */
export const MAX_WHOLE = 1000;
const MAX_COORDINATE = 1e9;
export const MAX_URL_BYTES = 512;

export const bytesOf = (text: string): number => new TextEncoder().encode(text).length;

export const isId = (id: string): boolean => /^[\w.-]{1,64}$/.test(id);

export const isShort = (text: string): boolean => text.length <= MAX_TEXT || [...text].length <= MAX_TEXT;

/** Half of a surrogate pair is invalid too: the server would replace it, and so might make two names the same. */
export const isText = (text = ''): boolean => isShort(text) && !/[\p{Cc}\p{Cs}]/u.test(text);

export const isBlank = (text: string): boolean => /^\p{White_Space}*$/u.test(text);

/** In the chart's units. It is false for NaN. */
export const isCoordinate = (value = 0): boolean => Math.abs(value) <= MAX_COORDINATE;

/** The server also reads the names of CSS colours, but it never returns one. */
export const isColour = (colour = ''): boolean => /^(#([\da-f]{3}){1,2})?$/i.test(colour);

/** Reports whether a URL is one of the view from a seat. It follows Go's net/url, which is stricter than a browser. */
export function isView(url: string): boolean {
  const parts = /^(?:https?:\/\/([^/?#]*)|(?=\/(?!\/)))([^?#]*)[^#]*(.*)$/is.exec(url);
  if (!parts || bytesOf(url) > MAX_URL_BYTES || /[\\\p{Cc}\p{Cs}]/u.test(url)) return false;
  const [, authority, path, fragment] = parts;
  return ![path, fragment].some((part) => /%(?![\da-f]{2})/i.test(part)) && (authority === undefined || isHost(authority.replace(/:\d*$/, '')));
}

function isHost(host: string): boolean {
  const [, address] = /^\[([\da-f:.]+)(%25[\w.~-]+)?\]$/i.exec(host) ?? [];
  return address ? URL.canParse(`http://[${address}]`) : /^([\w.~!$&'()*+,;=<>"\]\u0080-\uffff-]|%25|%[89a-f][\da-f])+$/i.test(host);
}

/** How files begin, by the WHATWG MIME Sniffing standard. */
const SIGNATURES: Record<string, (head: string) => boolean> = {
  png: (head) => head.startsWith('\x89PNG\r\n\x1a\n'),
  jpeg: (head) => head.startsWith('\xff\xd8\xff'),
  webp: (head) => head.startsWith('RIFF') && head.slice(8) === 'WEBP',
};

/** Reports whether a URL is one of a drawn image. */
export function isImage(url: string): boolean {
  const [, type, base64] = /^data:image\/(png|jpeg|webp);base64,([A-Za-z\d+/]*={0,2})$/.exec(url) ?? [];
  return type ? base64.length % 4 === 0 && SIGNATURES[type](atob(base64.slice(0, 16))) : /^(\/|https:\/\/)/.test(url) && isView(url);
}
