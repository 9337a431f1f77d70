import type { LucideIcon } from 'lucide-preact';
import type { ButtonHTMLAttributes, ComponentChildren } from 'preact';
import { Link } from 'wouter-preact';
import { useAction, type Attempt } from '../api/action';
import { explain } from './Problem';
import { toast } from './Toasts';
import './button.css';

interface Look {
  /** A screen has at most one primary button. `danger` is for what cannot be undone. */
  kind?: 'primary' | 'danger' | 'plain' | 'quiet';
  icon?: LucideIcon;
  children?: ComponentChildren;
}

type Props = Look & Omit<ButtonHTMLAttributes<HTMLButtonElement>, 'icon'> & { busy?: boolean };

/** A button. One that shows only an icon needs an `aria-label`. A busy one keeps the focus, which a disabled one would lose. */
export function Button({ kind = 'plain', icon: Icon, busy, children, ...rest }: Props) {
  return (
    <button type="button" class={`button ${kind}`} aria-disabled={busy || undefined} {...rest}>
      {Icon && <Icon size={16} aria-hidden />}
      {children}
    </button>
  );
}

export function LinkButton({ kind = 'plain', icon: Icon, href, children }: Look & { href: string }) {
  return (
    <Link href={href} className={`button ${kind}`}>
      {Icon && <Icon size={16} aria-hidden />}
      {children}
    </Link>
  );
}

/** A button that calls the server, and reports a failure in a toast. */
export function ActionButton({ action, ...rest }: Omit<Props, 'onClick' | 'busy'> & { action: (attempt: Attempt) => Promise<unknown> }) {
  const { run, busy } = useAction();
  const reported = (attempt: Attempt) =>
    action(attempt).catch((error: unknown) => {
      toast(explain(error), 'bad');
      throw error;
    });
  return <Button {...rest} busy={busy} onClick={() => run(reported)} />;
}
