// Validates, suggests and edits a chart's id, which the console calls its "short name".
import { UsherError } from '../api/client';
import { caller } from '../session/caller';
import { t } from '../text/t';
import { InputError, TextField } from '../ui';
import { findEntry } from './lists';

export const isChartId = (text: string) => /^[\w.-]{1,64}$/.test(text);

/** A key for some venues can only store charts whose ids begin with one of them. */
const ownVenues = () => caller.value?.venues ?? [];

export const isOwn = (chartId: string) => ownVenues().length === 0 || ownVenues().some((venue) => `${chartId}.`.startsWith(`${venue}.`));

/** Makes an id of a name. */
export function idFor(name: string): string {
  const id = name.normalize('NFKD').toLowerCase().replace(/\p{M}/gu, '').replace(/[^a-z0-9_]+/g, '-').replace(/^-|-$/g, '') || 'chart';
  return (isOwn(id) ? id : `${ownVenues()[0]}.${id}`).slice(0, 64);
}

const venueRule = () => t('It must be your venue, or begin with it and a dot: {example}', { example: `${ownVenues()[0]}.seated` });

export function ShortNameField({ value, onChange }: { value: string; onChange: (chartId: string) => void }) {
  const hint = ownVenues().length > 0 ? venueRule() : t('Without spaces, such as town-hall.');
  return <TextField label={t('Short name')} name="chart_id" required format="id" maxLength={64} {...{ value, onChange, hint }} />;
}

/**
 * Runs a write that makes a new chart or draft, unless the id is taken. The write must be conditional, because somebody else can
 * take the id in between.
 */
export async function createUnder(chartId: string, write: () => Promise<unknown>): Promise<void> {
  const taken = new InputError('chart_id', t('There is already a chart with the short name {id}. Choose another one.', { id: chartId }));
  if (!isOwn(chartId)) throw new InputError('chart_id', venueRule());
  if (await findEntry(chartId)) throw taken;
  await write().catch((error: unknown) => {
    throw error instanceof UsherError && ['draft_changed', 'chart_replaced'].includes(error.code) ? taken : error;
  });
}
