import { Plus, X } from 'lucide-preact';
import { t } from '../text/t';
import { Button, CheckField, SelectField, TextField } from '../ui';
import { addDays, inOrder, repeat, weekdayName, type Slot } from './dates';

/** What the person has entered. It keeps the fields of all modes, so that trying another one loses nothing. */
export interface Dates {
  mode: 'one' | 'list' | 'weekly';
  list: Slot[];
  first: string;
  last: string;
  weekdays: number[];
  times: string[];
}

export const newDates = (time = ''): Dates => ({ mode: 'one', list: [{ day: '', time }], first: '', last: '', weekdays: [], times: [time] });

export function slotsOf({ mode, list, first, last, weekdays, times }: Dates): Slot[] {
  return mode === 'weekly' ? repeat(first, last, weekdays, times) : inOrder(mode === 'one' ? list.slice(0, 1) : list);
}

interface Props {
  value: Dates;
  onChange: (value: Dates) => void;
}

export function DatesField({ value, onChange }: Props) {
  const [slot, ...others] = value.list;
  const setSlot = (change: Partial<Slot>) => onChange({ ...value, list: [{ ...slot, ...change }, ...others] });
  return (
    <>
      <SelectField label={t('How often')} value={value.mode} onChange={(mode) => onChange({ ...value, mode })} options={[['one', t('Once')], ['list', t('On several dates')], ['weekly', t('Every week')]]} />
      {value.mode === 'one' && (
        <div class="fields">
          <TextField label={t('Date')} name="event_date" type="date" required value={slot.day} onChange={(day) => setSlot({ day })} />
          <TextField label={t('Time')} name="show_time" type="time" hint={t('Empty: all day.')} value={slot.time} onChange={(time) => setSlot({ time })} />
        </div>
      )}
      {value.mode === 'list' && <DateList {...{ value, onChange }} />}
      {value.mode === 'weekly' && <Weekly {...{ value, onChange }} />}
    </>
  );
}

function DateList({ value, onChange }: Props) {
  const { list } = value;
  const set = (next: Slot[]) => onChange({ ...value, list: next });
  const last = list.at(-1)!;
  return (
    <>
      {list.map((slot, i) => (
        <div key={i} class="events-line">
          <TextField label={t('Date {n}', { n: i + 1 })} type="date" required value={slot.day} onChange={(day) => set(list.with(i, { ...slot, day }))} />
          <TextField label={t('Time {n}', { n: i + 1 })} type="time" value={slot.time} onChange={(time) => set(list.with(i, { ...slot, time }))} />
          <Button kind="quiet" icon={X} aria-label={t('Remove date {n}', { n: i + 1 })} disabled={list.length === 1} onClick={() => set(list.toSpliced(i, 1))} />
        </div>
      ))}
      <div><Button icon={Plus} onClick={() => set([...list, { ...last, day: Date.parse(last.day) ? addDays(last.day, 1) : '' }])}>{t('Add a date')}</Button></div>
    </>
  );
}

function Weekly({ value, onChange }: Props) {
  const { first, last, weekdays, times } = value;
  const set = (change: Partial<Dates>) => onChange({ ...value, ...change });
  return (
    <>
      <div class="fields">
        <TextField label={t('First day')} type="date" required value={first} onChange={(day) => set({ first: day })} />
        <TextField label={t('Last day')} type="date" required min={first} value={last} onChange={(day) => set({ last: day })} />
      </div>
      <fieldset>
        <legend>{t('Weekdays')}</legend>
        <div class="events-checks">
          {[1, 2, 3, 4, 5, 6, 0].map((day) => (
            <CheckField key={day} label={weekdayName(day)} value={weekdays.includes(day)} onChange={(on) => set({ weekdays: on ? [...weekdays, day] : weekdays.filter((other) => other !== day) })} />
          ))}
        </div>
      </fieldset>
      {times.map((time, i) => (
        <div key={i} class="events-line">
          <TextField label={t('Time {n}', { n: i + 1 })} type="time" value={time} onChange={(text) => set({ times: times.with(i, text) })} />
          <Button kind="quiet" icon={X} aria-label={t('Remove time {n}', { n: i + 1 })} disabled={times.length === 1} onClick={() => set({ times: times.toSpliced(i, 1) })} />
        </div>
      ))}
      <div><Button icon={Plus} onClick={() => set({ times: [...times, ''] })}>{t('Add a time')}</Button></div>
    </>
  );
}
