// Tells by its first bytes what a file is. Its name and its declared type are often wrong or missing.
import { t } from '../../text/t';

const SIGNATURES = {
  'image/png': /^\x89PNG\r\n/,
  'image/jpeg': /^\xff\xd8\xff/,
  'image/webp': /^RIFF.{4}WEBP/s,
  'image/gif': /^GIF8[79]a/,
  pdf: /^%PDF-/,
  heic: /^.{4}ftyp(hei[cxms]|hev[cx]|mif1|msf1)/s,
  otherPicture: /^(II\*\0|MM\0\*|BM.{4}\0{4}|8BPS|.{4}ftypavi[fs])/s,
  cad: /^(AC10\d\d|\s*0\s+SECTION\s)/,
  web: /^(\xef\xbb\xbf)?\s*<(!doctype html|html)/i,
  'image/svg+xml': /^(\xef\xbb\xbf)?\s*(<[?!].*)?<svg[\s>]/s,
};

export type FileType = keyof typeof SIGNATURES | 'empty' | 'unknown';

/** So many bytes suffice, also for an SVG file that begins with comments and entities. */
export const HEAD_BYTES = 8192;

export function typeOf(head: Uint8Array): FileType {
  const text = String.fromCharCode(...head);
  return text === '' ? 'empty' : ((Object.entries(SIGNATURES).find(([, signature]) => signature.test(text))?.[0] as FileType | undefined) ?? 'unknown');
}

/** Returns why a file cannot be traced and what to do, or undefined if it can. */
export function whyNot(type: FileType, name: string): string | undefined {
  if (type.startsWith('image/')) return undefined;
  switch (type) {
    case 'pdf':
      return t('{name} is a PDF document. Export the page with the plan as a PNG picture, or take a screenshot of it, and choose that.', { name });
    case 'heic':
      return t('{name} is a HEIC photo, which most browsers cannot read. Export it as a JPEG picture, and choose that.', { name });
    case 'otherPicture':
      return t('{name} is a picture in a format that cannot be traced. Save it as PNG or JPEG, and choose that.', { name });
    case 'cad':
      return t('{name} is a CAD drawing. Export it as an SVG or PNG picture, and choose that.', { name });
    case 'empty':
      return t('{name} is empty. Download or export it again.', { name });
    default:
      return t('{name} is not a picture. Choose a PNG, JPEG, WebP, GIF or SVG file, such as a screenshot of the plan.', { name });
  }
}
