import { Ellipsis, type LucideIcon } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { t } from '../../text/t';
import { Button } from '../../ui/Button';

export interface MenuItem {
  label: string;
  icon: LucideIcon;
  disabled?: boolean;
  run: () => unknown;
}

export function MoreMenu({ items }: { items: MenuItem[] }) {
  const [open, setOpen] = useState(false);
  const root = useRef<HTMLDivElement>(null);
  const entries = () => [...root.current!.querySelectorAll<HTMLElement>('[role=menuitem]:enabled')];
  useLayoutEffect(() => entries()[0]?.focus(), [open]);

  function close() {
    root.current!.querySelector('button')!.focus(); // first, so that a dialog gives the focus back to it
    setOpen(false);
  }
  function keyed(event: KeyboardEvent) {
    if (event.key === 'Tab') return;
    event.stopPropagation(); // the designer's shortcuts
    const all = entries();
    const at = all.indexOf(event.target as HTMLElement);
    const next = { ArrowDown: (at + 1) % all.length, ArrowUp: at - 1, Home: 0, End: -1 }[event.key];
    if (event.key === 'Escape') close();
    else if (next !== undefined) all.at(next)!.focus();
    else return;
    event.preventDefault();
  }
  // Safari does not focus a button that is pressed, so the menu would close before the click.
  const keepFocus = (event: Event) => open && event.preventDefault();
  return (
    <div ref={root} class="designer-more-menu" onMouseDown={keepFocus} onFocusOut={(event) => root.current?.contains(event.relatedTarget as Node) || setOpen(false)}>
      <Button kind="quiet" icon={Ellipsis} aria-label={t('More')} title={t('More')} aria-haspopup="menu" aria-expanded={open} onClick={() => (open ? close() : setOpen(true))} />
      {open && (
        <div role="menu" aria-label={t('More')} onKeyDown={keyed}>
          {items.map(({ label, icon, disabled, run }) => <Button key={label} kind="quiet" role="menuitem" tabIndex={-1} icon={icon} disabled={disabled} onClick={() => (close(), run())}>{label}</Button>)}
        </div>
      )}
    </div>
  );
}
