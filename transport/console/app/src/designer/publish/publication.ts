// Stores a reviewed chart, and moves events to exactly that version.
import { signal } from '@preact/signals';
import { newKey } from '../../../../../web/static/client/backoff.js';
import { isFinal } from '../../api/action';
import { UsherError, type Client } from '../../api/connect';
import type { Api } from '../../api/types';
import type { OpenChart } from '../drafts/open';
import { unless } from '../drafts/remote';
import type { Version } from '../drafts/versions';
import { keepingDoubles, UPLOAD, type Review } from './review';

/** Stores the chart and returns its sha256. It resolves to undefined if the current version is no longer the one that was reviewed. */
export async function publish(open: OpenChart, { design, upload, current }: Review): Promise<string | undefined> {
  const request = { ...UPLOAD, path: { chart_id: open.chartId }, query: { ...keepingDoubles(design), if_sha256: current?.sha256 ?? 'none' }, body: upload };
  const report = await open.client.call('PUT', '/v1/charts/{chart_id}', request).catch(unless('chart_replaced'));
  if (report) open.published(design, report.sha256);
  return report?.sha256;
}

export interface Move {
  /** As it was reviewed. */
  event: Api['Event'];
  /** The version that it leaves. */
  from: Version;
  prices: Api['Prices'];
  renamedCategories?: Record<string, string>;
}

/** `changed`: the event's settings or chart are no longer those that were reviewed, so it needs another review. */
export type Outcome = { is: 'waiting' | 'changed' } | { is: 'moved'; warnings: Api['Warning'][] } | { is: 'failed'; error: unknown };

export const isChanged = (error: unknown) => error instanceof UsherError && error.code === 'settings_changed';

export const dropsSettings = (error: unknown) => error instanceof UsherError && error.subcode === 'drops_settings';

export class Moves {
  readonly outcomes;
  readonly running = signal(false);
  readonly #client;
  readonly #target;
  /** Idempotency keys. A retry reuses the key while the outcome of the move is unknown. */
  readonly #keys = new Map<Move, string>();

  /** The moves whose losses the person has accepted. */
  readonly #accepted = new Set<Move>();

  constructor(client: Client, target: { chart_id: string; chart_sha256: string }, moves: readonly Move[]) {
    this.#client = client;
    this.#target = target;
    this.outcomes = signal<ReadonlyMap<Move, Outcome>>(new Map(moves.map((move) => [move, { is: 'waiting' }])));
  }

  /** Moves the events that are waiting or have failed, one at a time. It never rejects. */
  run(): Promise<void> {
    return this.#runAll([...this.outcomes.peek()].filter(([, { is }]) => is === 'waiting' || is === 'failed').map(([move]) => move));
  }

  /** Moves one event, although it loses blocks, prices or limits. */
  insist(move: Move): Promise<void> {
    this.#accepted.add(move);
    return this.#runAll([move]);
  }

  async #runAll(left: readonly Move[]): Promise<void> {
    if (this.running.peek()) return;
    this.running.value = true;
    this.#note(left, { is: 'waiting' });
    for (const [i, move] of left.entries()) {
      const outcome = await this.#move(move);
      // Stop if the server is unreachable (status 0) or the session has ended, since every other move would fail too.
      const away = outcome.is === 'failed' && outcome.error instanceof UsherError && [0, 401].includes(outcome.error.status);
      this.#note(away ? left.slice(i) : [move], outcome);
      if (away) break;
    }
    this.running.value = false;
  }

  async #move(move: Move): Promise<Outcome> {
    if (!this.#keys.has(move)) this.#keys.set(move, newKey());
    try {
      const { event_id, settings_version: if_version } = move.event;
      const body = { ...this.#target, prices: move.prices, renamed_categories: move.renamedCategories, if_version, ...(this.#accepted.has(move) && { override: true }) };
      const request = { path: { event_id }, body, idempotencyKey: this.#keys.get(move) };
      const { warnings = [] } = await this.#client.call('POST', '/v1/events/{event_id}/chart', request);
      return { is: 'moved', warnings };
    } catch (error) {
      if (isFinal(error)) this.#keys.delete(move);
      return isChanged(error) ? { is: 'changed' } : { is: 'failed', error };
    }
  }

  #note(moves: readonly Move[], outcome: Outcome): void {
    this.outcomes.value = new Map([...this.outcomes.peek(), ...moves.map((move) => [move, outcome] as const)]);
  }
}
