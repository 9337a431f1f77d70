import { SearchX } from 'lucide-preact';
import { t } from '../text/t';
import { Empty, LinkButton, Page } from '../ui';

export function NotOffered() {
  return (
    <Empty icon={SearchX} title={t('There is nothing here')}>
      <p>{t('This address does not exist, or your role does not include it.')}</p>
      <LinkButton href="/">{t('Go to the start')}</LinkButton>
    </Empty>
  );
}

export function NotFound() {
  return <Page title={t('Not found')}><NotOffered /></Page>;
}
