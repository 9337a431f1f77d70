import { Landmark, Plus } from 'lucide-preact';
import { Link, Route, Switch, useLocation } from 'wouter-preact';
import { useLoad } from '../api/load';
import { caller, worksFor } from '../session/caller';
import { NotFound } from '../shell/NotFound';
import { venuePath } from '../shell/paths';
import { PublicLink } from '../shell/PublicLink';
import { formatNumber } from '../text/format';
import { t } from '../text/t';
import { Badge, Empty, LinkButton, Loaded, Page, Table } from '../ui';
import { listVenues, readVenue, venueName } from './known';
import { labelled } from './naming';
import { VenueForm } from './VenueForm';
import './venues.css';

/** It has two segments, since "new" can be a venue's id. */
const NEW_PATH = '/venues/new/venue';

const mayCreate = () => !caller.value?.venues?.length;

export function Venues() {
  const [, navigate] = useLocation();
  return (
    <Switch>
      <Route path="/venues"><VenueList /></Route>
      <Route path={NEW_PATH}>
        {mayCreate() ? <Page title={t('New venue')}><VenueForm venue={{ venue_id: '' }} onSaved={(id) => navigate(venuePath(id), { replace: true })} /></Page> : <NotFound />}
      </Route>
      <Route path="/venues/:id">{({ id }) => (worksFor(id) ? <VenuePage key={id} id={id} /> : <NotFound />)}</Route>
      <Route><NotFound /></Route>
    </Switch>
  );
}

function VenueList() {
  const load = useLoad(async (signal) => {
    const venues = await listVenues(signal);
    const byId = new Map(venues.map((venue) => [venue.venue_id, venue]));
    return labelled(venues).map(([id, label]) => ({ ...byId.get(id)!, label }));
  }, []);
  return (
    <Page title={t('Venues')} actions={mayCreate() && <LinkButton kind="primary" icon={Plus} href={NEW_PATH}>{t('New venue')}</LinkButton>}>
      <Loaded load={load}>
        {(venues) => (
          <Table
            label={t('Venues')} rows={venues} rowKey={(venue) => venue.venue_id}
            empty={<Empty icon={Landmark} title={t('No venues yet')}><p>{t('Buyers see a venue’s name, address and logo on its page, on tickets and in mail.')}</p></Empty>}
            columns={[
              { title: t('Venue'), cell: (venue) => <><Link href={venuePath(venue.venue_id)}>{venue.label}</Link> {!venue.name && <Badge tone="warn">{t('No name yet')}</Badge>}</> },
              { title: t('Events'), end: true, cell: (venue) => formatNumber(venue.events) },
            ]}
          />
        )}
      </Loaded>
    </Page>
  );
}

function VenuePage({ id }: { id: string }) {
  const load = useLoad((signal) => readVenue(id, signal, 'linearizable'), [id]); // the form saves every field, so it must not begin with old ones
  return (
    <Page title={venueName(id)} actions={<PublicLink query={{ venue: id }}>{t('Open the venue’s page')}</PublicLink>}>
      <Loaded load={load}>{(venue) => <VenueForm venue={venue} onSaved={load.reload} />}</Loaded>
    </Page>
  );
}
