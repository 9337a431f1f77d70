// The forms that the text of a field can be required to have. The browser's own message for a pattern does not say what it wants.
import { t } from '../text/t';

const FORMATS = {
  filled: { pattern: /\S/, rule: () => t('Enter more than spaces.') },
  id: { pattern: /^[\w.-]+$/, rule: () => t('Use only the letters A to Z, digits, dots, dashes and underscores, and no spaces.') },
  ascii: { pattern: /^[ -~]+$/, rule: () => t('Use only the letters A to Z, digits, spaces and common punctuation.') },
  // The buyers' page trims a code, so spaces at its ends could not be entered there.
  channelKey: { pattern: /^[!-~][ -~]{6,}[!-~]$/, rule: () => t('Use at least 8 characters: the letters A to Z, digits, common punctuation, and spaces between them.') },
};

export type Format = keyof typeof FORMATS;

/** Returns the rule that a text breaks, or ''. An empty text breaks none: only `required` refuses it. */
export const brokenRule = (text: string, format?: Format) => (format && text !== '' && !FORMATS[format].pattern.test(text) ? FORMATS[format].rule() : '');
