// STUB: its owner replaces this file.
export function ToolOptions() {
  return null;
}
