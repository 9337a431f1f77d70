// STUB: its owner replaces this file.
export function Labels() {
  return null;
}
