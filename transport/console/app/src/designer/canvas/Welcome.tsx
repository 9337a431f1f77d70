import { t } from '../../text/t';
import { Button } from '../../ui/Button';
import { useEditor } from '../editor';
import type { Design } from '../model/design';
import { focusCanvas } from '../tools/focus';
import { TOOL_ICONS } from '../tools/icons';
import type { ToolName } from '../tools/shortcuts';
import { toolboxOf } from '../tools/toolbox';

export function isEmptyFloor({ sections, areas, drawings, tracings }: Design, floor: string): boolean {
  return ![sections, areas, drawings, tracings].some((parts) => parts.some((part) => part.floor === floor || part.floor === ''));
}

/** Offers the usual first tools on an empty floor, with the icons that they have in the toolbar. */
export function Welcome() {
  const editor = useEditor();
  const floor = editor.floor.value;
  if (editor.tool.value || !isEmptyFloor(editor.shown.value, floor)) return null;
  const tools: [ToolName, string][] = [['stage', t('A stage')], ['block', t('Rows of seats')], ['roundTable', t('Round tables')], ['tracing', t('A plan to trace')]];

  function choose(name: ToolName, event: Event) {
    focusCanvas(event.currentTarget as Element);
    toolboxOf(editor).choose(name);
  }
  return (
    <div class="designer-welcome">
      <strong>{floor ? t('This floor is empty') : t('Draw your venue')}</strong>
      <p>{t('Begin with one of these. The toolbar has them all.')}</p>
      <div class="designer-pairs">{tools.map(([name, label]) => <Button key={name} icon={TOOL_ICONS[name]} onClick={(event) => choose(name, event)}>{label}</Button>)}</div>
    </div>
  );
}
