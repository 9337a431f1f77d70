// STUB: its owner replaces this file.
export function Paint() {
  return null;
}
