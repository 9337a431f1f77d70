import { Upload } from 'lucide-preact';
import { Route, Switch } from 'wouter-preact';
import { Undelivered, UNDELIVERED_PATH } from '../mail/Undelivered';
import { may } from '../session/caller';
import { NotFound } from '../shell/NotFound';
import { t } from '../text/t';
import { LinkButton, Page } from '../ui';
import { Import } from './Import';
import { OrderList } from './OrderList';
import { OrderPage } from './OrderPage';
import './orders.css';

export function Orders() {
  return (
    <Switch>
      <Route path="/orders">
        <Page title={t('Orders')} actions={may('run') && <LinkButton icon={Upload} href="/orders/import">{t('Import')}</LinkButton>}>
          <OrderList />
        </Page>
      </Route>
      <Route path="/orders/import">{may('run') ? <Page title={t('Import orders')}><Import /></Page> : <NotFound />}</Route>
      <Route path={UNDELIVERED_PATH}><Undelivered /></Route>
      <Route path="/orders/:id">{({ id }) => <OrderPage key={id} bookingId={id} />}</Route>
      <Route><NotFound /></Route>
    </Switch>
  );
}
