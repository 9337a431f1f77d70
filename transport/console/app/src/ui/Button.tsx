import type { LucideIcon } from 'lucide-preact';
import type { ButtonHTMLAttributes, ComponentChildren } from 'preact';
import './button.css';

export interface Look {
  /** A screen has at most one primary button. `danger` is for what cannot be undone. */
  kind?: 'primary' | 'danger' | 'plain' | 'quiet';
  icon?: LucideIcon;
  children?: ComponentChildren;
}

export type ButtonProps = Look & Omit<ButtonHTMLAttributes<HTMLButtonElement>, 'icon'> & { busy?: boolean };

/** A button. One that shows only an icon needs an `aria-label`. A busy one keeps the focus, which a disabled one would lose. */
export function Button({ kind = 'plain', icon: Icon, busy, children, ...rest }: ButtonProps) {
  return (
    <button type="button" class={`button ${kind}`} aria-disabled={busy || undefined} {...rest}>
      {Icon && <Icon size={16} aria-hidden />}
      {children}
    </button>
  );
}
