import { t } from '../../text/t';
import { TextField } from '../../ui/fields';
import { setAreaFields } from '../edits/fields';
import type { Area } from '../model/design';
import { MAX_CAPACITY } from '../model/rules';
import { LiveNumber, LiveText } from './fields';
import { FloorField } from './FloorField';
import { Group } from './Group';
import { withOwners } from './subject';
import { common } from './values';

export function AreaFields({ areas }: { areas: Area[] }) {
  const only = areas.length === 1 ? areas[0] : undefined;
  return (
    <Group title={only ? t('Standing area') : t('Standing areas')}>
      {only && <LiveText label={t('Area name')} required value={only.name} edit={(design, selection, name) => setAreaFields(design, withOwners(design, selection), { name })} />}
      <div class="designer-pairs">
        <LiveNumber label={t('Capacity')} min={0} max={MAX_CAPACITY} value={common(areas, (area) => area.capacity)} edit={(design, selection, capacity) => setAreaFields(design, withOwners(design, selection), { capacity })} />
        <FloorField parts={areas} />
      </div>
      {only && <TextField label={t('Area ID')} readOnly value={only.area_id} onChange={() => {}} />}
    </Group>
  );
}
