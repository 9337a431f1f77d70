// The calls of an import. The server reads the file: the browser only passes its bytes on.
import { call, UsherError } from '../api/client';
import type { Api } from '../api/types';
import { fileHeaders } from './CharsetField';
import { pairsOf } from './ColumnMapping';

/** What the person has said about a file. The names are those of the route's parameters. */
export interface Answers {
  column: Map<string, string>;
  status: Map<string, string>;
  product: Map<string, string>;
  performance: Map<string, string>;
  sheet: string;
  currency: string;
  timezone: string;
  dates: string;
  decimal: string;
  area: string;
}

export const noAnswers = (): Answers => ({ column: new Map(), status: new Map(), product: new Map(), performance: new Map(), sheet: '', currency: '', timezone: '', dates: '', decimal: '', area: '' });

/** The limit of the route. */
export const MAX_FILE = 32 << 20;
const TIMEOUT = 600_000;

export function queryOf({ column, status, product, performance, ...rest }: Answers, event: Api['Event'] | undefined) {
  const mappings = { column: pairsOf(column), status: pairsOf(status), product: pairsOf(product), performance: pairsOf(performance) };
  return { ...rest, ...mappings, event_id: event?.event_id };
}

type Query = ReturnType<typeof queryOf> & { dry_run?: boolean };

export function sendFile(bytes: Uint8Array, charset: string, query: Query, options: { signal?: AbortSignal; reason?: string }): Promise<Api['ImportedFile']> {
  return call('POST', '/v1/bookings/import-file', { query, body: bytes, headers: fileHeaders(charset), timeout: TIMEOUT, ...options });
}

export type Question = NonNullable<Api['Problem']['questions']>[number];

/** How a file is read. It has orders only if it has no questions. */
export type Preview = Api['ImportedFile'] & { questions: Question[] };

export async function previewFile(bytes: Uint8Array, charset: string, query: Query, signal: AbortSignal): Promise<Preview> {
  try {
    return { ...await sendFile(bytes, charset, { ...query, dry_run: true }, { signal }), questions: [] };
  } catch (error) {
    if (!(error instanceof UsherError && error.questions)) throw error;
    const { questions, columns = [], sheet, sheets } = error as Partial<Api['Problem']> & { questions: Question[] };
    return { questions, columns, sheet, sheets, items: [], problems: [], warnings: [] };
  }
}

/** Adds up the orders with a status. */
export function totalOf({ items }: Api['ImportedFile'], status: string) {
  const sums = new Map<string, number>();
  let [orders, tickets] = [0, 0];
  for (const { amount, ticket_count } of items.filter((item) => item.status === status)) {
    orders++;
    tickets += ticket_count;
    if (amount) sums.set(amount.currency, (sums.get(amount.currency) ?? 0) + amount.amount);
  }
  return { orders, tickets, amounts: [...sums].map(([currency, amount]) => ({ amount, currency })) };
}
