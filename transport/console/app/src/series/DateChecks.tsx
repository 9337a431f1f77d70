import { weekdayName } from '../events/dates';
import { formatTime, localTimeOf } from '../text/format';
import { t } from '../text/t';
import { CheckField } from '../ui';
import { nightLabel, type Dated } from './nights';
import './series.css';

interface Props {
  nights: Dated[];
  /** The ids of the chosen events. */
  value: string[];
  onChange: (ids: string[]) => void;
}

/** A box for each night, and boxes that tick several: all, past ones, a weekday's, or those at one time, such as the matinees. */
export function DateChecks({ nights, value, onChange }: Props) {
  const today = localTimeOf(Date.now()).slice(0, 10);
  const group = (label: string, has: (night: Dated) => boolean) => ({ label, some: nights.filter(has) });
  const groups = [
    group(t('Past dates'), (night) => night.event_date < today),
    ...[1, 2, 3, 4, 5, 6, 0].map((day) => group(weekdayName(day), (night) => new Date(night.event_date).getUTCDay() === day)),
    ...[...new Set(nights.flatMap((night) => night.show_time ?? []))].sort().map((time) => group(formatTime(`${today}T${time}Z`, 'UTC'), (night) => night.show_time === time)),
  ].filter(({ some }) => some.length > 1 && some.length < nights.length);

  function box(label: string, some: Dated[], key = label) {
    const ids = some.map((night) => night.event_id);
    return <CheckField key={key} label={label} value={ids.every((id) => value.includes(id))} onChange={(on) => onChange([...value.filter((id) => !ids.includes(id)), ...(on ? ids : [])])} />;
  }
  return (
    <fieldset>
      <legend>{t('Dates')}</legend>
      <div class="series-groups">{box(t('All dates'), nights)}{groups.map(({ label, some }) => box(label, some))}</div>
      <div class="series-checks">{nights.map((night) => box(nightLabel(night, nights), [night], night.event_id))}</div>
    </fieldset>
  );
}
