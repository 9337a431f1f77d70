// STUB: its owner replaces this file.
export function Canvas() {
  return null;
}
