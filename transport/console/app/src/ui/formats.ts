// The forms that the text of a field can be required to have. The browser's own message for a pattern does not say what it wants.
import { plural, t } from '../text/t';

const FORMATS = {
  filled: { pattern: /\S/, rule: () => t('Enter more than spaces.') },
  id: { pattern: /^[\w.-]+$/, rule: () => t('Use only the letters A to Z, digits, dots, dashes and underscores, and no spaces.') },
  ascii: { pattern: /^[ -~]+$/, rule: () => t('Use only the letters A to Z, digits, spaces and common punctuation.') },
  // The buyers' page trims a code, so spaces at its ends could not be entered there.
  channelKey: { pattern: /^[!-~][ -~]{6,}[!-~]$/, rule: () => t('Use at least 8 characters: the letters A to Z, digits, common punctuation, and spaces between them.') },
};

export type Format = keyof typeof FORMATS;

/** Returns why the server would refuse a text, or ''. `maxBytes` counts UTF-8, in which most letters outside of A to Z take two or three. */
export function unfitText(text: string, maxBytes = Infinity): string {
  if (/[^\P{Cc}\n]/u.test(text)) return t('Remove the tabs and other invisible characters from this text.');
  const trimmed = text.trim();
  if (maxBytes >= 3 * trimmed.length) return '';
  const fitting = new TextEncoder().encodeInto(trimmed, new Uint8Array(maxBytes)).read;
  const excess = [...trimmed.slice(fitting)].length;
  return excess > 0 ? plural('This text is too long. Shorten it by {n} character.', 'This text is too long. Shorten it by {n} characters.', excess) : '';
}

/** Returns the rule that a text breaks, or ''. An empty text breaks none: only `required` refuses it. */
export const brokenRule = (text: string, format?: Format) => (format && text !== '' && !FORMATS[format].pattern.test(text) ? FORMATS[format].rule() : '');
