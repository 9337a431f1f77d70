/** The `color-scheme` for each value of the attribute `theme`. */
const SCHEMES: Record<string, string> = { light: 'light', dark: 'dark', auto: 'light dark' };

/** Makes a frame light or dark, by the same rules as the buyers' elements. */
export class Theme {
  /**
   * An element whose CSS colour reveals the `color-scheme` in effect. Put it beside the frame, where it inherits the page's scheme.
   */
  readonly probe = Object.assign(document.createElement('i'), { className: 'probe' });

  constructor(readonly frame: HTMLElement) {
    this.probe.addEventListener('transitionend', () => this.#read());
    new ResizeObserver(() => this.#read()).observe(frame); // a hidden probe has no transitions
  }

  use(name: string): void {
    this.probe.style.colorScheme = SCHEMES[name.trim().toLowerCase()] ?? '';
    this.#read();
  }

  #read(): void {
    this.frame.dataset.theme = Number(/\d+/.exec(getComputedStyle(this.probe).color)?.[0]) > 127 ? 'dark' : 'light';
  }
}
