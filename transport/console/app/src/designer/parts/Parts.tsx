// STUB: its owner replaces this file.
export function Parts() {
  return null;
}
