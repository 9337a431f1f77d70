// STUB: its owner replaces this file.
export function Toolbar() {
  return null;
}
