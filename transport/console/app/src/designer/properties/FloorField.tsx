import { t } from '../../text/t';
import { useEditor } from '../editor';
import { toFloor } from './commands';
import { Choice } from './controls';
import { common } from './values';

/** Moves the selected sections, areas and drawings to another floor, and follows them there. */
export function FloorField({ parts }: { parts: readonly { floor: string }[] }) {
  const editor = useEditor();
  const { floors } = editor.design.value;
  if (floors.length < 2) return null;
  return <Choice label={t('Floor')} value={common(parts, ({ floor }) => floor)} options={floors.map((floor) => [floor, floor])} edit={toFloor} />;
}
