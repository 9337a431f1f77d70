import { LogIn, LogOut } from 'lucide-preact';
import { t } from '../text/t';
import { ActionButton, Button, LinkButton, mayDiscard, Notice } from '../ui';
import { venueName } from '../venues/known';
import { caller } from './caller';
import { roleName } from './roles';
import { options, prompt, signOut } from './state';

/** Who is signed in, at the end of the navigation. */
export function Account() {
  const who = caller.value;
  const leave = async () => mayDiscard() && signOut().catch(() => Promise.reject(new Error(t('You are still signed in, because the server did not respond. Try again.'))));
  return (
    <>
      {who?.role && (
        <div class="session-account">
          <strong>{who.name}</strong>
          <small class="muted">{[roleName(who.role), who.venues?.map(venueName).join(', ')].filter(Boolean).join(' · ')}</small>
        </div>
      )}
      {who?.session_id && <ActionButton kind="quiet" icon={LogOut} action={leave}>{t('Sign out')}</ActionButton>}
      {who?.trusted && options.value?.sessions && <Button kind="quiet" icon={LogIn} onClick={() => mayDiscard() && (prompt.value = {})}>{t('Sign in')}</Button>}
    </>
  );
}

/** Says above every screen that the server checks nobody, or serves no buyers yet. */
export function ServerNotice() {
  const keyless = options.value?.keyless;
  if (!keyless || keyless === 'public') return null;
  const toKeys = options.value?.sessions && caller.value?.permissions.includes('govern') && <LinkButton href="/operations/keys">{t('Manage keys')}</LinkButton>;
  return (
    <div class="session-notice no-print">
      <Notice tone="warn" action={toKeys}>
        {keyless === 'everything' ? t('Anyone who connects as you do can do everything here, without signing in.') : t('This server is closed to buyers until it has its first key.')}
      </Notice>
    </div>
  );
}
