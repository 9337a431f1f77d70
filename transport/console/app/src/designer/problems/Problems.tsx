// STUB: its owner replaces this file.
export function Problems() {
  return null;
}
