import { Menu, Moon, Sun } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { Link, useLocation } from 'wouter-preact';
import { BASE } from '../api/base';
import { Account } from '../session/Account';
import { t } from '../text/t';
import { Button } from '../ui';
import { isDark, switchTheme } from '../ui/theme';
import { sections } from './screens';

/** A sidebar, which on a phone is a bar with a menu. */
export function Navigation() {
  const [location] = useLocation();
  const [open, setOpen] = useState(false);
  useEffect(() => setOpen(false), [location]);
  return (
    <header class="navigation no-print" data-open={open}>
      <div class="brand">
        <Link href="/"><img src={`${BASE}/console/icon.svg`} alt="" width={24} height={24} />{t('Usher')}</Link>
        <Button kind="quiet" icon={Menu} aria-label={t('Menu')} aria-expanded={open} onClick={() => setOpen(!open)} />
      </div>
      <nav aria-label={t('Main')}>
        {sections().map(({ path, label, icon: Icon }) => (
          <Link key={path} href={path} aria-current={`${location}/`.startsWith(`${path}/`) ? 'page' : undefined}>
            <Icon size={18} aria-hidden />
            {label}
          </Link>
        ))}
      </nav>
      <div class="navigation-end">
        <Account />
        <Button kind="quiet" icon={isDark.value ? Sun : Moon} onClick={switchTheme}>{isDark.value ? t('Light theme') : t('Dark theme')}</Button>
      </div>
    </header>
  );
}
