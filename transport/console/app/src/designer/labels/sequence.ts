// The labels that counting gives: 1, 2, 3; A, B, C; I, II, III.

/** After Z, `letters` go on with AA, AB, and `doubled` with AA, BB. */
export type Alphabet = 'numbers' | 'letters' | 'small-letters' | 'doubled' | 'small-doubled' | 'roman';

export interface Sequence {
  alphabet: Alphabet;
  /** The first label, without prefix and suffix; '' for the alphabet's own. The zeros of 001 give every number that width. */
  start: string;
  /** A letter is odd or even by its place in the alphabet. */
  only: 'all' | 'odd' | 'even';
  /** Leaves out letters that look like 1 and 0, also within AI and AO. */
  skipIO: boolean;
  /** Further labels to leave out, separated by commas or spaces. */
  skip: string;
  prefix: string;
  suffix: string;
}

export const COUNTING: Sequence = { alphabet: 'numbers', start: '', only: 'all', skipIO: false, skip: '', prefix: '', suffix: '' };

export const hasLetters = (alphabet: Alphabet) => alphabet !== 'numbers' && alphabet !== 'roman';

const NUMERALS = Object.entries({ M: 1000, CM: 900, D: 500, CD: 400, C: 100, XC: 90, L: 50, XL: 40, X: 10, IX: 9, V: 5, IV: 4, I: 1 });

function roman(n: number): string {
  let [text, rest] = ['', n];
  for (const [numeral, value] of NUMERALS) [text, rest] = [text + numeral.repeat(Math.floor(rest / value)), rest % value];
  return text;
}

const letter = (n: number) => String.fromCharCode(65 + ((n - 1) % 26));
const letters = (n: number): string => (n > 26 ? letters(Math.floor((n - 1) / 26)) : '') + letter(n);
const doubled = (n: number) => letter(n).repeat(Math.ceil(n / 26));

/** How each alphabet writes an ordinal, in capitals. */
const WRITE: Record<Alphabet, (n: number) => string> = { numbers: String, letters, 'small-letters': letters, doubled, 'small-doubled': doubled, roman };

/** The highest start that is written with letters: ZZZ. */
const LAST_START = 26 + 26 ** 2 + 26 ** 3;

/** Returns the ordinal of a sequence's start, or undefined if its alphabet has no such label. A number stands for the label in that place. */
export function ordinalOf({ alphabet, start }: Pick<Sequence, 'alphabet' | 'start'>): number | undefined {
  const text = start.trim().toUpperCase();
  if (text === '') return 1;
  if (/^\d{1,9}$/.test(text)) return alphabet === 'numbers' || (Number(text) > 0 && Number(text) <= LAST_START) ? Number(text) : undefined;
  if (alphabet === 'numbers') return undefined;
  for (let n = 1; n <= LAST_START; n++) if (WRITE[alphabet](n) === text) return n;
  return undefined;
}

/** Returns a function that gives a sequence's label at an index from 0. A start that the alphabet lacks counts as none. */
export function labelsOf(sequence: Sequence): (index: number) => string {
  const { alphabet, start, only, skipIO, skip, prefix, suffix } = sequence;
  const skipped = new Set(skip.toUpperCase().split(/[\s,;]+/));
  const width = alphabet === 'numbers' && /^0\d+$/.test(start.trim()) ? start.trim().length : 0;
  const labels: string[] = [];
  let n = ordinalOf(sequence) ?? 1;
  return (index) => {
    for (; labels.length <= index; n++) {
      if (only !== 'all' && n % 2 !== Number(only === 'odd')) continue;
      const plain = WRITE[alphabet](n);
      const padded = plain.padStart(width, '0');
      const label = prefix + (alphabet.startsWith('small') ? padded.toLowerCase() : padded) + suffix;
      const unwanted = (skipIO && hasLetters(alphabet) && /[IO]/.test(plain)) || [plain, padded, label.toUpperCase()].some((text) => skipped.has(text));
      if (!unwanted) labels.push(label);
    }
    return labels[index];
  };
}
