import { expandChart } from '../../../../../web/static/client/chart.js';
import type { Client } from '../../api/connect';
import type { Api } from '../../api/types';
import { LONG_TIMEOUT, unless } from './remote';

export interface Version {
  sha256: string;
  chart: Api['Chart'];
}

/** Reads the published versions of a chart, each only once. */
export class Versions {
  readonly #known = new Map<string, Version>();

  constructor(readonly client: Client, readonly chartId: string) {}

  current(signal?: AbortSignal): Promise<Version | undefined> {
    return this.#read(undefined, signal).catch(unless('unknown_chart'));
  }

  async get(sha256: string, signal?: AbortSignal): Promise<Version> {
    return this.#known.get(sha256) ?? this.#read(sha256, signal);
  }

  async #read(wanted: string | undefined, signal?: AbortSignal): Promise<Version> {
    const response = await this.client.send('GET', '/v1/charts/{chart_id}', { path: { chart_id: this.chartId }, query: { sha256: wanted, format: 'compact' }, timeout: LONG_TIMEOUT, signal });
    const sha256 = wanted ?? /[0-9a-f]{64}/.exec(response.headers.get('ETag') ?? '')?.[0]; // proxies add to the tag
    if (!sha256) throw new Error('The chart came without its ETag, which a proxy must not remove.');
    const json = await response.text();
    if (!this.#known.has(sha256)) this.#known.set(sha256, { sha256, chart: expandChart(JSON.parse(json)) });
    return this.#known.get(sha256)!;
  }
}
