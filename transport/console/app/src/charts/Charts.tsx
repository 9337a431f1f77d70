import { Route, Switch } from 'wouter-preact';
import { NotFound } from '../shell/NotFound';
import { ChartList } from './ChartList';
import { ChartPage } from './ChartPage';
import { ChartUpload } from './ChartUpload';
import { DRAW_PATH, UPLOAD_PATH } from './lists';
import { OnDemand } from './OnDemand';

export function Charts() {
  return (
    <Switch>
      <Route path="/charts" component={ChartList} />
      <Route path={DRAW_PATH}><OnDemand>{({ NewChart }) => <NewChart />}</OnDemand></Route>
      <Route path={UPLOAD_PATH} component={ChartUpload} />
      <Route path="/charts/:id/design">{({ id }) => <OnDemand>{({ DesignPage }) => <DesignPage key={id} chartId={id} />}</OnDemand>}</Route>
      <Route path="/charts/:id">{({ id }) => <ChartPage key={id} chartId={id} />}</Route>
      <Route component={NotFound} />
    </Switch>
  );
}
