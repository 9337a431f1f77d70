import { useErrorBoundary, useEffect } from 'preact/hooks';
import { Redirect, Router, useLocation } from 'wouter-preact';
import { BASE } from '../api/base';
import { ServerNotice } from '../session/Account';
import { Gate } from '../session/Gate';
import { t } from '../text/t';
import { Page, Problem, Toasts } from '../ui';
import { EventPage } from './EventPage';
import { Navigation } from './Navigation';
import { NotFound } from './NotFound';
import { OverrideDialog } from './OverrideDialog';
import { sections } from './screens';
import './shell.css';

export function App() {
  return (
    <Router base={`${BASE}/console`}>
      <Gate>
        <div class="shell">
          <a class="skip" href="#screen">{t('Skip to content')}</a>
          <Navigation />
          <main id="screen" tabIndex={-1}>
            <ServerNotice />
            <Screen />
            <OverrideDialog />
            <Toasts />
          </main>
        </div>
      </Gate>
    </Router>
  );
}

/** The screen at the current address. A bug in one screen leaves the navigation working. */
function Screen() {
  const [location] = useLocation();
  const [error, reset] = useErrorBoundary((thrown) => console.error(thrown));
  useEffect(reset, [location]); // eslint-disable-line react-hooks/exhaustive-deps -- reset is a new function each time
  if (error) return <Page title={t('This screen has failed')}><Problem error={error} onRetry={reset} /></Page>;

  const offered = sections();
  if (location === '/' && offered.length > 0) return <Redirect to={offered[0].path} replace />;
  const section = offered.find(({ path }) => `${location}/`.startsWith(`${path}/`));
  if (!section) return <NotFound />;
  const [, eventId, tab = ''] = /^\/events\/([^/]*(?::|%3A)[^/]*)(?:\/([^/]*))?/i.exec(location) ?? []; // only an event's id has a colon
  return eventId ? <EventPage key={eventId} eventId={eventId.replace(/%3A/gi, ':')} tab={tab} /> : <section.Screen />;
}
