import { Link } from 'wouter-preact';
import type { Look } from './Button';
import './button.css';

export function LinkButton({ kind = 'plain', icon: Icon, href, children }: Look & { href: string }) {
  return (
    <Link href={href} className={`button ${kind}`}>
      {Icon && <Icon size={16} aria-hidden />}
      {children}
    </Link>
  );
}
