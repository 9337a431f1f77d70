// The entry of /console/designer.js, which defines <usher-chart-designer> on pages of any origin.
import './element.css';
import '../../ui/theme.css';
import { render } from 'preact';
import { chooseLanguage } from '../../text/t';
import { Designer } from '../Designer';
import { startFrom } from '../templates/templates';
import { clientFor, Credentials, type Emit } from './calls';
import { Theme } from './theme';
import type { DesignerSettings } from '../../../../../web/designer/element';

/** All styles of the bundle. build.js defines it. */
declare const STYLES: string;

/** A constructed style sheet needs no `style-src` in the page's policy. */
const sheet = new CSSStyleSheet();
sheet.replaceSync(STYLES);

const PROPERTIES = ['server', 'chart', 'template', 'theme', 'token', 'fetch'] as const;

class ChartDesigner extends HTMLElement implements DesignerSettings {
  static observedAttributes = ['server', 'chart', 'template', 'theme', 'token', 'lang'];

  readonly #frame = Object.assign(document.createElement('div'), { className: 'frame' });
  readonly #theme = new Theme(this.#frame);
  #credentials = new Credentials();
  #source: DesignerSettings['token'];
  #fetch: DesignerSettings['fetch'];
  /** The settings of the rendered designer, as JSON. The designer restarts when they change. */
  #shown = '';

  constructor() {
    super();
    const root = this.attachShadow({ mode: 'open' });
    root.adoptedStyleSheets = [sheet];
    root.append(this.#frame, this.#theme.probe);
  }

  get server() { return this.getAttribute('server') ?? ''; }
  set server(url) { this.#reflect('server', url); }
  get chart() { return this.getAttribute('chart') ?? ''; }
  set chart(id) { this.#reflect('chart', id); }
  get template() { return (this.getAttribute('template') ?? '') as DesignerSettings['template']; }
  set template(id) { this.#reflect('template', id); }
  get theme() { return (this.getAttribute('theme') ?? '') as DesignerSettings['theme']; }
  set theme(name) { this.#reflect('theme', name); }

  /** It is not written to the attribute, where tools that record pages would see it. Of the two, the one set last wins. */
  get token() { return this.#source; }
  set token(source) {
    this.removeAttribute('token');
    this.#source = source;
    this.#changed();
  }

  get fetch() { return this.#fetch; }
  set fetch(send) {
    this.#fetch = send;
    this.#changed();
  }

  connectedCallback() {
    // Properties that the page has set before the element was defined would hide the accessors.
    for (const name of PROPERTIES.filter((property) => Object.hasOwn(this, property))) {
      const value = this[name];
      Reflect.deleteProperty(this, name);
      Reflect.set(this, name, value);
    }
    this.#changed();
  }

  disconnectedCallback() {
    this.#changed();
  }

  attributeChangedCallback(name: string, _: string | null, value: string | null) {
    if (name === 'token') this.#source = value;
    this.#changed();
  }

  #reflect(name: string, value: string) {
    if (value) this.setAttribute(name, value);
    else this.removeAttribute(name);
  }

  /** Waits until the page's script is done: frameworks set attributes one by one, and move an element by removing it first. */
  #changed() {
    queueMicrotask(() => void this.#update());
  }

  async #update() {
    const { server, token, fetch } = this;
    const chartId = this.isConnected ? this.chart.trim() : '';
    const lang = this.closest('[lang]')?.getAttribute('lang') ?? '';
    // Credentials that arrive late start it again, since it has failed to load without them.
    const wanted = JSON.stringify([server, chartId, lang, Boolean(token || fetch)]);
    const restart = wanted !== this.#shown;
    if (restart) this.#credentials = new Credentials(); // the designer that closes makes its last save with its own
    this.#credentials.use(token, fetch);
    this.#theme.use(this.theme);
    if (!restart) return;
    this.#shown = wanted;
    render(null, this.#frame);
    if (!chartId) return;
    const language = await chooseLanguage(lang ? [lang] : navigator.languages, new URL('texts/', import.meta.url).href);
    if (wanted !== this.#shown) return;
    this.#frame.lang = language;
    const emit: Emit = (name, detail) => this.dispatchEvent(new CustomEvent(name, { detail, bubbles: true, composed: true }));
    render(
      <Designer
        client={clientFor(server, this.#credentials, emit)} server={server} chartId={chartId} leading={<slot />}
        start={() => startFrom(this.template, chartId)} onPublished={({ chart_id, sha256 }) => emit('usher-publish', { chart_id, sha256 })}
      />,
      this.#frame,
    );
  }
}

// A page may load this module twice.
if (!customElements.get('usher-chart-designer')) customElements.define('usher-chart-designer', ChartDesigner);
