import { ICONS } from '../../../../../web/static/map/drawings/icons.js';
import { t } from '../../text/t';
import { useId } from '../../ui/id';
import { iconLabels } from './icons';
import type { IconName } from './settings';
import './options.css';

/** Radio buttons that look as the icons do on the buyers' map. */
export function IconPicker({ value, onChange }: { value: IconName | undefined; onChange: (icon: IconName) => void }) {
  const id = useId();
  const labels = iconLabels();
  return (
    <fieldset>
      <legend>{t('Icon')}</legend>
      <div class="designer-icon-picker">
        {(Object.keys(labels) as IconName[]).map((name) => (
          <label key={name} title={labels[name]}>
            <input type="radio" name={id} aria-label={labels[name]} checked={name === value} onChange={() => onChange(name)} />
            <svg viewBox="0 0 24 24" aria-hidden><path d={ICONS[name]} /></svg>
          </label>
        ))}
      </div>
    </fieldset>
  );
}
