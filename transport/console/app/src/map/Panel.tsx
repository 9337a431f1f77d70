import { Ban, KeyRound, LockOpen } from 'lucide-preact';
import type { Api } from '../api/types';
import { may } from '../session/caller';
import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { Button, Card, NumberField } from '../ui';
import { amountLabel, countPlaces, type Places } from './change';
import type { House } from './house';
import { freeText, kindLabel, KindMark, KINDS } from './Legend';
import { SeatFacts } from './SeatFacts';
import type { Selection } from './selection';

export type Task = 'block' | 'allot' | 'unblock';

interface Props {
  event: Api['Event'];
  house: House;
  selected: Selection;
  /** The seat to describe. */
  seat: number | undefined;
  places: Places;
  onClear(): void;
  onTask(task: Task): void;
}

/** Counts the selection, and offers what can be done with it. */
export function Panel({ event, house, selected, seat, places, onClear, onTask }: Props) {
  const counts = house.tally(selected);
  const standing = countPlaces(places);
  const any = selected.size + standing > 0;
  const changeable = counts.free + counts.blocked + counts.channel + standing > 0;
  return (
    <Card title={t('Selection')} actions={any && <Button kind="quiet" onClick={onClear}>{t('Clear')}</Button>}>
      <p role="status" class={any ? 'map-amount' : 'muted'} data-revision={house.revision.value}>
        {any ? amountLabel(selected.size, standing) : t('Nothing is selected. Click a seat, or hold Shift and draw around several.')}
      </p>
      {selected.size > 1 && (
        <ul class="map-counts">
          {KINDS.filter((kind) => counts[kind] > 0).map((kind) => <li key={kind}><KindMark kind={kind} />{kindLabel(kind, house)} <strong>{formatNumber(counts[kind])}</strong></li>)}
        </ul>
      )}
      {may('run') && (
        <div class="map-tasks">
          <Button kind="primary" icon={Ban} disabled={!changeable} onClick={() => onTask('block')}>{t('Block')}</Button>
          <Button icon={LockOpen} disabled={counts.blocked + counts.channel === 0} onClick={() => onTask('unblock')}>{t('Release')}</Button>
          <Button icon={KeyRound} disabled={!changeable} onClick={() => onTask('allot')}>{t('Assign to a channel')}</Button>
        </div>
      )}
      {seat !== undefined && <SeatFacts event={event} house={house} seat={seat} />}
    </Card>
  );
}

/** The standing areas. Their places have no numbers, so the person says how many to select. */
export function Areas({ house, places, onChange }: { house: House; places: Places; onChange(places: Places): void }) {
  return (
    <Card title={t('Standing areas')}>
      <ul class="map-areas" data-revision={house.revision.value}>
        {house.chart.areas.map(({ id, label, capacity }, k) => {
          const free = house.seats.free[k] ?? capacity;
          return (
            <li key={id} data-area={k}>
              <div><strong>{label}</strong><small class="muted">{freeText(house, free, capacity)}</small></div>
              {may('run') && (
                <NumberField label={t('Places to select in {area}', { area: label })} hideLabel placeholder="0" max={free} value={places[id]}
                  onChange={(n) => onChange({ ...places, [id]: n === undefined ? n : Math.max(0, Math.min(Math.floor(n), free)) })} />
              )}
            </li>
          );
        })}
      </ul>
    </Card>
  );
}
