// The designer's side panel, with its five tabs.
import type { ComponentType } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { useId } from '../ui/id';
import { useEditor, type Panel } from './editor';
import { Labels } from './labels/Labels';
import { Paint } from './paint/Paint';
import { Parts } from './parts/Parts';
import { useProblems } from './problems/problem';
import { Problems } from './problems/Problems';
import { Properties } from './properties/Properties';
import { ToolOptions } from './tools/ToolOptions';

/** The tabs have no room for a larger number of problems. */
const MAX_SHOWN_COUNT = 99;

function Edit() {
  return useEditor().tool.value ? <ToolOptions /> : <Properties />;
}

export function Sidebar() {
  const editor = useEditor();
  const problems = useProblems(editor).filter(({ kind }) => kind !== 'nothing-to-sell'); // every chart begins with that one
  const id = useId();
  const tabs: [Panel, string, ComponentType][] = [['edit', t('Edit'), Edit], ['label', t('Label'), Labels], ['paint', t('Paint'), Paint], ['parts', t('Parts'), Parts], ['problems', t('Problems'), Problems]];
  const current = tabs.findIndex(([panel]) => panel === editor.panel.value);
  const [, , Shown] = tabs[current];
  const scroller = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => void (scroller.current!.scrollTop = 0), [current]);

  function stepped(event: KeyboardEvent) {
    const list = event.currentTarget as HTMLElement;
    const right = getComputedStyle(list).direction === 'rtl' ? -1 : 1;
    const wanted = { ArrowLeft: current - right, ArrowRight: current + right, Home: 0, End: -1 }[event.key];
    if (wanted === undefined) return;
    event.preventDefault();
    const next = (wanted + tabs.length) % tabs.length;
    editor.showPanel(tabs[next][0]);
    (list.children[next] as HTMLElement).focus();
  }
  return (
    <div class="designer-sidebar">
      <div role="tablist" aria-label={t('Panels')} onKeyDown={stepped}>
        {tabs.map(([panel, label], i) => (
          <button key={panel} type="button" role="tab" id={`${id}-${panel}`} aria-selected={i === current} tabIndex={i === current ? 0 : -1} onClick={() => editor.showPanel(panel)}>
            {label}
            {panel === 'problems' && problems.length > 0 && <span data-errors={problems.some(({ severity }) => severity === 'error')}>{problems.length > MAX_SHOWN_COUNT ? `${formatNumber(MAX_SHOWN_COUNT)}+` : formatNumber(problems.length)}</span>}
          </button>
        ))}
      </div>
      <div ref={scroller} class="designer-panel" role="tabpanel" tabIndex={0} aria-labelledby={`${id}-${tabs[current][0]}`}><Shown /></div>
    </div>
  );
}
