// The types of <usher-chart-designer>, which /console/designer.js defines. docs/console/designer.md#embed-the-designer describes the element.

/** A failed call. `status` is 0 if the server was not reached. */
export interface DesignerError extends Error {
  status: number;
  code: string;
}

/** The `detail` of each event. */
export interface DesignerDetails {
  /** A version is published. New events get it. */
  'usher-publish': { chart_id: string; sha256: string };
  /** The draft is saved. `edited` is false while it equals the published version. */
  'usher-save': { chart_id: string; revision: string; edited: boolean };
  /** A call has failed. The designer tells the user itself. */
  'usher-error': DesignerError;
}

type DesignerEventMap = { [Name in keyof DesignerDetails]: CustomEvent<DesignerDetails[Name]> };

export interface DesignerSettings {
  /** What precedes /v1 in each call, such as `https://tickets.example.com` or `/usher`. Default: the page's own origin. */
  server: string;
  /** The `chart_id`. Without it, the element is empty. */
  chart: string;
  /** What a chart starts from that has neither a version nor a draft. Default: nothing. */
  template: 'theatre' | 'cinema' | 'arena' | 'gala' | 'club' | '';
  /** Default: the page's `color-scheme`. `auto` follows the device. */
  theme: 'light' | 'dark' | 'auto' | '';
  /** The secret of a key, or a function that returns a fresh one. It is called again when the server rejects the secret. */
  token: string | (() => string | Promise<string>) | null | undefined;
  /** Sends each call in place of the page's `fetch`. */
  fetch: ((url: string, init: RequestInit) => Promise<Response>) | null | undefined;
}

export interface UsherChartDesigner extends HTMLElement, DesignerSettings {
  addEventListener<Name extends keyof DesignerEventMap>(type: Name, listener: (event: DesignerEventMap[Name]) => unknown, options?: boolean | AddEventListenerOptions): void;
  addEventListener(type: string, listener: EventListenerOrEventListenerObject, options?: boolean | AddEventListenerOptions): void;
  removeEventListener<Name extends keyof DesignerEventMap>(type: Name, listener: (event: DesignerEventMap[Name]) => unknown, options?: boolean | EventListenerOptions): void;
  removeEventListener(type: string, listener: EventListenerOrEventListenerObject, options?: boolean | EventListenerOptions): void;
}

declare global {
  interface HTMLElementTagNameMap {
    'usher-chart-designer': UsherChartDesigner;
  }
}
