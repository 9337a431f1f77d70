import { useMemo, useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call, client } from '../api/client';
import { useLoad, useSettled } from '../api/load';
import type { Api } from '../api/types';
import { ChartPicker } from '../charts/ChartPicker';
import { Versions } from '../designer/drafts/versions';
import { Changes } from '../designer/publish/Changes';
import { lostIds, withLabels } from '../designer/publish/losses';
import { NewPrices } from '../designer/publish/NewPrices';
import { Obstacles } from '../designer/publish/Obstacles';
import { labelOf, placesOf } from '../designer/publish/places';
import { needsOf, newCategories, pricesFor, renamedCategories, type Entered } from '../designer/publish/prices';
import { isChanged } from '../designer/publish/publication';
import { trialOf, type Trial } from '../designer/publish/trial';
import type { EventTabProps } from '../shell/screens';
import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { Confirm, Facts, Loaded, TextField, toast } from '../ui';
import { currencyIn, editable } from './editable';
import { usualCurrency } from './fields';
import { entry, withEntry } from './patch';
import type { ChosenChart } from './plan';
import { warningText } from './Warnings';

/** How many seats the dialog offers to rename. More than these call for another chart. */
const MAX_RENAMED = 20;

/** Moves an event to another chart, once a dry run has shown that its sold seats have a place there. */
export function MoveDialog({ event: latest, onChange, onClose }: EventTabProps & { onClose: () => void }) {
  const [event, setEvent] = useState(latest); // as it is reviewed, so that a retry repeats the same request
  const [target, setTarget] = useState<ChosenChart>();
  const [entered, setEntered] = useState<Entered>({});
  const [renamed, setRenamed] = useState<Record<string, string>>({});
  const [missing, setMissing] = useState<string[]>([]);
  const path = { event_id: event.event_id };
  const version = target && { chart_id: target.chart_id, chart_sha256: target.sha256 };
  const tried = useSettled(renamed, 400);

  const charts = useLoad(async (signal) => {
    if (!version) return null;
    const [from, to] = await Promise.all([event, version].map(({ chart_id, chart_sha256 }) => new Versions(client, chart_id).get(chart_sha256, signal)));
    return { from: from.chart, to: to.chart };
  }, [event.chart_sha256, version]);
  const both = charts.value;
  const categories = useMemo(() => (both ? newCategories(both.from, both.to, tried) : []), [both, tried]);
  const needs = needsOf(event, categories, currencyIn(editable(event)) ?? usualCurrency());

  const noteMissing = (ids: string[]) => setMissing((known) => [...new Set([...known, ...ids.slice(0, MAX_RENAMED)])]);
  const dryRun = useLoad<{ trial: Trial; move?: Api['ChartMovePreview'] } | null>(async (signal) => {
    if (!version) return null;
    try {
      const { chart_move: move, warnings = [] } = await call('POST', '/v1/events/{event_id}/chart', { path, body: { ...version, renamed: tried, dry_run: true }, signal });
      noteMissing(warnings.flatMap(lostIds));
      return { move, trial: { conflicts: [], areas: [], relabeled: move?.relabeled ?? [], warnings } };
    } catch (error) {
      const trial = trialOf(error);
      if (!trial) throw error;
      noteMissing(trial.conflicts.map((seat) => seat.seat_id));
      return { trial };
    }
  }, [version, tried, event.settings_version]);

  const renamable = missing.filter((id) => both && placesOf(both.from).has(id) && (!placesOf(both.to).has(id) || !event.areas?.some((area) => area.area_id === id))); // not an area that only shrinks

  function choose(chart: ChosenChart | undefined) {
    setTarget(chart);
    setEntered({});
    setRenamed({});
    setMissing([]);
  }
  async function reviewAgain(): Promise<never> {
    const fresh = await call('GET', '/v1/events/{event_id}', { path, query: { consistency: 'leader' } });
    if (fresh.chart_sha256 !== event.chart_sha256) choose(target); // the renamed ids are those of the chart that it has left
    setEvent(fresh);
    onChange(fresh);
    throw new Error(t('The event was not moved, because a colleague has just changed it. Check the changes again.'));
  }
  async function confirm(attempt: Attempt) {
    const if_version = event.settings_version;
    const body = { ...version!, renamed, renamed_categories: renamedCategories(event, categories), prices: pricesFor(needs, entered), if_version };
    const request = { ...attempt, idempotencyKey: `${attempt.idempotencyKey}-${if_version}`, path, body };
    const moved = await call('POST', '/v1/events/{event_id}/chart', request).catch((error: unknown) => (isChanged(error) ? reviewAgain() : Promise.reject(error)));
    onChange(moved);
    toast(t('The event has its new chart.'));
    for (const warning of withLabels(moved.warnings ?? [], both!.from)) toast(warningText(warning), 'warn');
  }
  return (
    <Confirm title={t('Move to another chart')} confirm={t('Move the event')} disabled={!dryRun.value?.move || tried !== renamed || !both} onClose={onClose} onConfirm={confirm}>
      <ChartPicker label={t('New chart')} name="chart_id" hint={t('Sold seats keep their tickets and prices. Choose the same chart for its latest version.')} required value={target} onChange={choose} />
      {target && <Loaded load={charts}>{(pair) => pair && <Changes {...pair} renamedIds={tried} />}</Loaded>}
      {both && <Loaded load={dryRun}>{(result) => result && <>{result.move && <Totals {...result.move} />}<Obstacles event={event} trial={result.trial} {...both} renamedIds={tried} renamedCategories={renamedCategories(event, categories)} /></>}</Loaded>}
      {both && renamable.length > 0 && (
        <fieldset>
          <legend>{t('If these seats have other ids in the new chart, enter them')}</legend>
          <div class="fields">
            {renamable.map((id) => <TextField key={id} label={labelOf(placesOf(both.from), id)} placeholder={id} value={entry(renamed, id) ?? ''} onChange={(to) => setRenamed(withEntry(renamed, id, to.trim() || undefined))} />)}
          </div>
        </fieldset>
      )}
      <NewPrices needs={needs} value={entered} onChange={setEntered} />
    </Confirm>
  );
}

function Totals({ seats, standing, added_seats, removed_seats }: Api['ChartMovePreview']) {
  return (
    <Facts
      items={[
        [t('Seats afterwards'), t('{seats} ({added} added, {removed} removed)', { seats, added: added_seats, removed: removed_seats })],
        [t('Standing places'), formatNumber(standing)],
      ]}
    />
  );
}
