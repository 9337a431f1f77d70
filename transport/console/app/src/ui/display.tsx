// Small pieces that only show something.
import type { LucideIcon } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { t } from '../text/t';
import { useId } from './id';
import './display.css';

export type Tone = 'good' | 'warn' | 'bad' | 'info' | 'neutral';

interface Content {
  children?: ComponentChildren;
}

export function Badge({ tone = 'neutral', children }: Content & { tone?: Tone }) {
  return <span class={`badge tone-${tone}`}>{children}</span>;
}

function bringIntoSight(element: HTMLElement | null) {
  element?.scrollIntoView({ block: 'nearest' });
}

/** A message across the page. Screen readers announce a bad one at once. The page scrolls to an `urgent` one when it appears. */
export function Notice({ tone = 'info', action, urgent, children }: Content & { tone?: Tone; action?: ComponentChildren; urgent?: boolean }) {
  return (
    <div ref={urgent ? bringIntoSight : undefined} class={`notice tone-${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      <div>{children}</div>
      {action}
    </div>
  );
}

/** A part of a screen, with a heading of level 2. */
export function Card({ title, actions, children }: Content & { title: string; actions?: ComponentChildren }) {
  const id = useId();
  return (
    <section class="card" aria-labelledby={id}>
      <div class="card-head">
        <h2 id={id}>{title}</h2>
        {actions && <div class="row">{actions}</div>}
      </div>
      {children}
    </section>
  );
}

/** A large figure. Put several into `<dl class="stats">`. */
export function Stat({ label, value, note, tone }: { label: string; value: ComponentChildren; note?: ComponentChildren; tone?: Tone }) {
  return (
    <div class="stat" data-tone={tone}>
      <dt>{label}</dt>
      <dd class="stat-value">{value}</dd>
      {note && <dd class="stat-note">{note}</dd>}
    </div>
  );
}

/** Labels with their values. Those without a value are left out. */
export function Facts({ items }: { items: [label: string, value: ComponentChildren][] }) {
  return (
    <dl class="facts">
      {items.filter(([, value]) => value || value === 0).map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export type Detail = [label: string, value: string | number | false | undefined];

/** Ids, paths and codes, which staff need only to pass on to a developer. They are behind a toggle. */
export function Details({ items }: { items: Detail[] }) {
  const [open, setOpen] = useState(false);
  if (!items.some(([, value]) => value)) return null;
  return (
    <details class="details" onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>{t('Details')}</summary>
      {open && <Facts items={items.map(([label, value]) => [label, value && <code>{value}</code>])} />}
    </details>
  );
}

/** A bar that shows a share. */
export function Meter({ label, value, max }: { label: string; value: number; max: number }) {
  return (
    <span class="meter" role="meter" aria-label={label} aria-valuemin={0} aria-valuemax={max} aria-valuenow={value}>
      <span style={{ width: `${max > 0 ? (100 * value) / max : 0}%` }} />
    </span>
  );
}

/** Says that there is nothing yet. The children say what to do about it. */
export function Empty({ icon: Icon, title, children }: Content & { icon?: LucideIcon; title: string }) {
  return (
    <div class="empty">
      {Icon && <Icon size={28} aria-hidden />}
      <strong>{title}</strong>
      {children}
    </div>
  );
}
