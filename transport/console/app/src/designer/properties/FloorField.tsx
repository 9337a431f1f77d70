import { t } from '../../text/t';
import { useEditor } from '../editor';
import { moveToFloor } from '../edits/floors';
import { Choice } from './controls';
import { withOwners } from './subject';
import { common } from './values';

/** Moves the selected sections and areas to another floor, and follows them there. */
export function FloorField({ parts }: { parts: readonly { floor: string }[] }) {
  const editor = useEditor();
  const { floors } = editor.design.value;
  if (floors.length < 2) return null;
  return (
    <Choice
      label={t('Floor')}
      value={common(parts, ({ floor }) => floor)}
      options={floors.map((floor) => [floor, floor])}
      edit={(design, selection, floor) => moveToFloor(design, withOwners(design, selection), floor)}
      then={(floor) => (editor.floor.value = floor)}
    />
  );
}
