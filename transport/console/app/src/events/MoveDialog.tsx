import { useState } from 'preact/hooks';
import { call, UsherError } from '../api/client';
import { useLoad, useSettled } from '../api/load';
import type { Api } from '../api/types';
import { ChartPicker } from '../charts/ChartPicker';
import { useChart } from '../map/seats';
import type { EventTabProps } from '../shell/screens';
import { formatNumber } from '../text/format';
import { plural, t } from '../text/t';
import { Confirm, Facts, Loaded, Notice, TextField, toast } from '../ui';
import { currencyIn, editable } from './editable';
import { MoneyField, usualCurrency } from './fields';
import { entry, withEntry } from './patch';
import type { ChosenChart } from './plan';

/** How many seats the dialog offers to rename. More than these call for another chart. */
const RENAMED = 20;

/** What a move would do, or else how many seats and which areas prevent it. */
interface Trial {
  move?: Api['ChartMovePreview'];
  seats: number;
  areas: string[];
}

/** Moves an event to another chart, once a dry run has shown that its sold seats have a place there. */
export function MoveDialog({ event, onChange, onClose }: EventTabProps & { onClose: () => void }) {
  const [target, setTarget] = useState<ChosenChart>();
  const [prices, setPrices] = useState<Api['Prices']>({});
  const [renamed, setRenamed] = useState<Record<string, string>>({});
  const [missing, setMissing] = useState<string[]>([]);
  const path = { event_id: event.event_id };
  const old = useChart(event).value;
  const next = useChart(target && { chart_id: target.chart_id, chart_sha256: target.sha256 }).value;
  const unpriced = next?.chart.categories.filter(({ name }) => !old?.chart.categories.some((known) => known.name === name)) ?? [];
  const tried = useSettled(renamed, 400);

  const trial = useLoad<Trial | null>(async (signal) => {
    if (!target) return null;
    try {
      return { move: (await call('POST', '/v1/events/{event_id}/chart', { path, body: { chart_id: target.chart_id, renamed: tried, dry_run: true }, signal })).chart_move, seats: 0, areas: [] };
    } catch (error) {
      if (!(error instanceof UsherError) || error.code !== 'seats_unavailable') throw error;
      const { conflicts = [], areas = [] } = error as Pick<Api['Problem'], 'conflicts' | 'areas'>;
      setMissing((known) => [...new Set([...known, ...conflicts.slice(0, RENAMED).map((seat) => seat.seat_id)])]);
      return { seats: conflicts.length, areas: areas.map((area) => area.area_id) };
    }
  }, [target, tried]);

  function choose(chart: ChosenChart | undefined) {
    setTarget(chart);
    setPrices({});
    setRenamed({});
    setMissing([]);
  }
  return (
    <Confirm
      title={t('Move to another chart')} confirm={t('Move the event')} disabled={!trial.value?.move || tried !== renamed || !old || !next} onClose={onClose}
      onConfirm={async (attempt) => {
        onChange(await call('POST', '/v1/events/{event_id}/chart', { ...attempt, path, body: { chart_id: target!.chart_id, renamed, prices } }));
        toast(t('The event has its new chart.'));
      }}
    >
      <ChartPicker label={t('New chart')} name="chart_id" hint={t('Sold seats keep their tickets and prices. Choose the same chart for its latest version.')} required value={target} onChange={choose} />
      {target && (
        <Loaded load={trial}>
          {(result) => result?.move ? <Changes {...result.move} /> : result && (
            <Notice tone="bad">
              {result.seats > 0 && <p>{plural('{n} seat is sold or in a basket, and this chart lacks it.', '{n} seats are sold or in baskets, and this chart lacks them.', result.seats)}</p>}
              {result.areas.map((id) => <p key={id}>{t('{area} would be smaller than what is sold there.', { area: old?.areaLabel(id) ?? id })}</p>)}
            </Notice>
          )}
        </Loaded>
      )}
      {missing.length > 0 && (
        <fieldset>
          <legend>{t('If these seats have other ids in the new chart, enter them')}</legend>
          <div class="fields">
            {missing.map((id) => <TextField key={id} label={old?.label(id) ?? id} placeholder={id} value={entry(renamed, id) ?? ''} onChange={(to) => setRenamed(withEntry(renamed, id, to.trim() || undefined))} />)}
          </div>
        </fieldset>
      )}
      {old && unpriced.length > 0 && (
        <fieldset>
          <legend>{t('Prices of the new categories')}</legend>
          <div class="fields">
            {unpriced.map(({ name, label }) => (
              <MoneyField key={name} label={label || name} name={`prices.${name}`} required currency={currencyIn(editable(event)) ?? usualCurrency()} value={entry(prices, name)} onChange={(price) => setPrices(withEntry(prices, name, price))} />
            ))}
          </div>
        </fieldset>
      )}
    </Confirm>
  );
}

function Changes({ seats, standing, added_seats, removed_seats }: Api['ChartMovePreview']) {
  return (
    <Facts
      items={[
        [t('Seats afterwards'), t('{seats} ({added} added, {removed} removed)', { seats, added: added_seats, removed: removed_seats })],
        [t('Standing places'), formatNumber(standing)],
      ]}
    />
  );
}
