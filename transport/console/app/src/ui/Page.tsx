import type { ComponentChildren } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import './page.css';

/** Sets the title of the browser's tab. */
export function useTitle(title: string): void {
  useEffect(() => void (document.title = `${title} · Usher`), [title]);
}

/** A screen, with its heading of level 1. The tabs of an event are inside the event's page, and have none of their own. */
export function Page({ title, subtitle, actions, children }: { title: string; subtitle?: ComponentChildren; actions?: ComponentChildren; children?: ComponentChildren }) {
  useTitle(title);
  return (
    <div class="page">
      <div class="page-head">
        <div>
          <h1>{title}</h1>
          {subtitle && <div class="row muted">{subtitle}</div>}
        </div>
        {actions && <div class="row">{actions}</div>}
      </div>
      {children}
    </div>
  );
}

/** Links between the parts of a screen. The one with the longest address that the location begins with is the current one. */
export function Tabs({ label, tabs }: { label: string; tabs: [href: string, label: string][] }) {
  const [location] = useLocation();
  const [current] = tabs.map(([href]) => href).filter((href) => `${location.replace(/%3A/gi, ':')}/`.startsWith(`${href}/`)).sort((a, b) => b.length - a.length);
  const strip = useRef<HTMLElement>(null);
  useEffect(() => {
    const [nav, link] = [strip.current!, strip.current!.querySelector('[aria-current]')];
    if (link) nav.scrollLeft += link.getBoundingClientRect().x - nav.getBoundingClientRect().x - (nav.clientWidth - link.clientWidth) / 2; // on a phone, not all tabs fit
  }, [current]);
  return (
    <nav ref={strip} class="tabs" aria-label={label}>
      {tabs.map(([href, text]) => <Link key={href} href={href} aria-current={href === current ? 'page' : undefined}>{text}</Link>)}
    </nav>
  );
}
