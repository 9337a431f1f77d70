import 'preact';

declare module 'preact' {
  /** Preact adds no unit to a number, and browsers ignore a length without one. So a style must be a string. */
  interface CSSProperties {
    [property: string]: string | null | undefined;
  }
}
