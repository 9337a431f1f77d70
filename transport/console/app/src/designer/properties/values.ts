// Reading and writing what is typed into the designer's fields.

/** Reads 12, -1.5, −1,5 or .5. A comma is always a decimal one. */
export function parseNumber(text: string): number | undefined {
  const plain = text.normalize('NFKC').trim().replace('−', '-').replace(',', '.');
  return /^[+-]?(\d+\.?\d*|\.\d+)$/.test(plain) ? Number(plain) + 0 : undefined;
}

export const rounded = (value: number, decimals: number): number => Number(value.toFixed(decimals)) + 0;

/** Writes a number with at most so many decimals, and the browser's decimal separator. `parseNumber` reads it back. */
export function numberText(value: number, decimals: number): string {
  return String(rounded(value, decimals)).replace('.', (1.5).toLocaleString().includes(',') ? ',' : '.');
}

/** Reads a list of whole numbers such as "4, 12", and sorts it. */
export function parseList(text: string): number[] | undefined {
  const words = text.normalize('NFKC').split(/[\s,;]+/).filter(Boolean);
  return words.every((word) => /^\d{1,6}$/.test(word)) ? [...new Set(words.map(Number))].sort((a, b) => a - b) : undefined;
}

/** Returns the value that all items have, or undefined if they differ. */
export function common<T, V>(items: readonly T[], read: (item: T) => V): V | undefined {
  const value = items.length > 0 ? read(items[0]) : undefined;
  return items.every((item) => read(item) === value) ? value : undefined;
}

/** Like `common`, for measured numbers: those that differ only by rounding errors are the same. */
export function commonNumber<T>(items: readonly T[], read: (item: T) => number, tolerance = 0.05): number | undefined {
  const value = items.length > 0 ? read(items[0]) : undefined;
  return items.every((item) => Math.abs(read(item) - value!) <= tolerance) ? value : undefined;
}
