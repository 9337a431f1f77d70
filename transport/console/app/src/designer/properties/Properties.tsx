// STUB: its owner replaces this file.
export function Properties() {
  return null;
}
