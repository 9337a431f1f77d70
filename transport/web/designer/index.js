// @usherhq/usher/designer. The designer itself comes from a node, so that it is of the release that validates its charts.

/** Browsers remember that the import of a URL has failed, so each retry needs another. */
let failures = 0;

/** @param {string | URL} server */
export async function loadDesigner(server) {
  if (!globalThis.customElements || customElements.get('usher-chart-designer')) return;
  const base = String(server).replace(/\/+$/, '');
  const url = new URL(`${base}/console/designer.js${failures ? `?retry=${failures}` : ''}`, document.baseURI).href;
  try {
    await import(/* webpackIgnore: true */ /* @vite-ignore */ url);
  } catch (cause) {
    failures++;
    throw new Error(`the chart designer could not be loaded from ${url}`, { cause });
  }
}
