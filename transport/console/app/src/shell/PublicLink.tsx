import { ExternalLink, Link2 } from 'lucide-preact';
import { BASE } from '../api/base';
import { t } from '../text/t';
import { ActionButton, toast } from '../ui';

export const publicAddress = (query: Record<string, string>) => `${location.origin}${BASE}/?${String(new URLSearchParams(query)).replaceAll('%3A', ':')}`;

export const copyLink = (address: string) => navigator.clipboard.writeText(address).then(() => toast(t('The link is copied.')));

/** Buttons that open a page for buyers, and copy its address. */
export function PublicLink({ query, children }: { query: Record<string, string>; children: string }) {
  const address = publicAddress(query);
  return (
    <div class="row">
      <a class="button plain" href={address} target="_blank" rel="noreferrer"><ExternalLink size={16} aria-hidden />{children}</a>
      {isSecureContext && <ActionButton icon={Link2} action={() => copyLink(address)}>{t('Copy its link')}</ActionButton>}
    </div>
  );
}
