import type { RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { t } from '../../text/t';
import { useEditor } from '../editor';
import { useDroppedPlan } from '../tracing/drop';
import { focusCanvas } from './focus';
import { TOOL_ICONS } from './icons';
import { TOOL_KEYS, TOOL_NAMES, toolForKey, toolLabels, type ToolName } from './shortcuts';
import { toolboxOf } from './toolbox';
import './toolbar.css';

/** The first tool of each group. A separator is drawn before it. */
const GROUPS: ToolName[] = ['block', 'area', 'rectangle', 'tracing'];

/** Reports whether workspace.css stacks the parts of the designer. On other sites that depends on the element's width, not the window's. */
function useNarrow(bar: RefObject<HTMLElement | null>): boolean {
  const [narrow, setNarrow] = useState(false);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => setNarrow(contentRect.width > contentRect.height));
    observer.observe(bar.current!.parentElement!);
    return () => observer.disconnect();
  }, [bar]);
  return narrow;
}

function useShortcuts(designer: HTMLElement | undefined): void {
  const editor = useEditor();
  useEffect(() => {
    function pressed(event: KeyboardEvent) {
      const name = toolForKey(event);
      const target = event.target as Element;
      if (!name || event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || event.shiftKey) return;
      if (!target.closest('.designer-canvas, .designer-tools')) return;
      event.preventDefault();
      toolboxOf(editor).choose(name);
      focusCanvas(target);
    }
    designer?.addEventListener('keydown', pressed);
    return () => designer?.removeEventListener('keydown', pressed);
  }, [editor, designer]);
}

/** The buttons of the tools, with a roving tabindex: Tab stops at one button, and the arrow keys move between them. */
export function Toolbar() {
  const editor = useEditor();
  const bar = useRef<HTMLDivElement>(null);
  const [designer, setDesigner] = useState<HTMLElement>();
  const [focused, setFocused] = useState<ToolName>();
  const [tip, setTip] = useState<{ name: ToolName; left: number; top: number }>();
  const narrow = useNarrow(bar);
  useLayoutEffect(() => setDesigner(bar.current!.closest<HTMLElement>('.designer')!), []);
  useShortcuts(designer);
  useDroppedPlan(editor, designer);

  const labels = toolLabels();
  const inUse = editor.tool.value?.name ?? 'select';
  const stop = focused ?? TOOL_NAMES.find((name) => name === inUse) ?? 'select';

  function showTip(name: ToolName, button: HTMLElement) {
    const [around, { left, top }] = [bar.current!.parentElement!.getBoundingClientRect(), button.getBoundingClientRect()];
    setTip({ name, left: left - around.left, top: top - around.top });
  }
  function onKeyDown(event: KeyboardEvent) {
    if (event.key === 'Escape') setTip(undefined);
    const [at, forward] = [TOOL_NAMES.indexOf(stop), getComputedStyle(bar.current!).direction === 'rtl' ? -1 : 1];
    const next = { ArrowDown: at + 1, ArrowUp: at - 1, ArrowRight: at + forward, ArrowLeft: at - forward, Home: 0, End: -1 }[event.key];
    if (next === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    [...bar.current!.querySelectorAll('button')].at(next % TOOL_NAMES.length)!.focus();
  }
  function onFocus(name: ToolName, button: HTMLElement) {
    setFocused(name);
    if (button.matches(':focus-visible')) showTip(name, button);
  }
  function onBlur() {
    setFocused(undefined);
    setTip(undefined);
  }
  return (
    <div class="designer-tools" onPointerLeave={() => setTip(undefined)}>
      <div ref={bar} role="toolbar" aria-label={t('Tools')} aria-orientation={narrow ? 'horizontal' : 'vertical'} onKeyDown={onKeyDown}>
        {TOOL_NAMES.map((name) => {
          const Icon = TOOL_ICONS[name];
          return (
            <button
              key={name} type="button" aria-label={labels[name]} aria-keyshortcuts={TOOL_KEYS[name]} aria-pressed={name === inUse} tabIndex={name === stop ? 0 : -1} data-group={GROUPS.includes(name) || undefined}
              onClick={() => toolboxOf(editor).choose(name)} onFocus={(e) => onFocus(name, e.currentTarget)} onBlur={onBlur} onPointerEnter={(e) => e.pointerType !== 'touch' && showTip(name, e.currentTarget)}
            >
              <Icon size={20} aria-hidden />
            </button>
          );
        })}
      </div>
      {/* It repeats the button's name and shortcut. It is outside the toolbar, which scrolls and would clip it. */}
      {tip && (
        <span class="designer-tool-tip" aria-hidden style={narrow ? { left: `clamp(0px, ${tip.left}px, 100% - 11rem)` } : { top: `${tip.top}px` }}>
          {labels[tip.name]} <kbd>{TOOL_KEYS[tip.name]}</kbd>
        </span>
      )}
    </div>
  );
}
