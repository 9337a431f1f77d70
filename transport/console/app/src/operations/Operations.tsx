import type { ComponentType } from 'preact';
import { useLocation } from 'wouter-preact';
import { Sessions } from '../session/Sessions';
import { Staff } from '../session/Staff';
import { NotOffered } from '../shell/NotFound';
import { t } from '../text/t';
import { Page, Tabs } from '../ui';
import { Audit } from './Audit';
import { Backups } from './Backups';
import { Checks } from './Checks';
import { Cluster } from './Cluster';
import { Keys } from './Keys';
import { Payments } from './Payments';
import { Webhooks } from './Webhooks';
import './operations.css';

export function Operations() {
  const [location] = useLocation();
  const tabs: [path: string, label: string, Screen: ComponentType][] = [
    ['/operations', t('Checks'), Checks],
    ['/operations/cluster', t('Cluster'), Cluster],
    ['/operations/backups', t('Backups'), Backups],
    ['/operations/payments', t('Payments'), Payments],
    ['/operations/webhooks', t('Webhooks'), Webhooks],
    ['/operations/keys', t('Keys'), Keys],
    ['/operations/staff', t('Staff'), Staff],
    ['/operations/sessions', t('Sessions'), Sessions],
    ['/operations/audit', t('Audit log'), Audit],
  ];
  const Screen = tabs.find(([path]) => path === location.replace(/\/$/, ''))?.[2] ?? NotOffered;
  return (
    <Page title={t('Operations')}>
      <Tabs label={t('Operations')} tabs={tabs.map(([path, label]) => [path, label])} />
      <Screen />
    </Page>
  );
}
