import { Route, Switch } from 'wouter-preact';
import { may } from '../session/caller';
import { NotFound } from '../shell/NotFound';
import { EventList } from './EventList';
import { NewEvent } from './NewEvent';
import './events.css';

export function Events() {
  return (
    <Switch>
      <Route path="/events" component={EventList} />
      <Route path="/events/new" component={may('make') ? NewEvent : NotFound} />
      <Route component={NotFound} />
    </Switch>
  );
}
