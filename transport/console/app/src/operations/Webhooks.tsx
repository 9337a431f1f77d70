import { useState } from 'preact/hooks';
import { call } from '../api/client';
import { t } from '../text/t';
import { Loaded, SelectField } from '../ui';
import { useVenues } from '../venues/known';
import { DeadLetters } from './DeadLetters';
import { VenueWebhooks } from './VenueWebhooks';

export function Webhooks() {
  const venues = useVenues();
  const [chosen, setChosen] = useState('');
  return (
    <>
      <Loaded load={venues}>
        {(all) => all.length > 0 && (
          <>
            <div class="toolbar">
              <SelectField label={t('Venue')} options={all} value={chosen || all[0][0]} onChange={setChosen} />
            </div>
            <VenueWebhooks key={chosen} venueId={chosen || all[0][0]} />
          </>
        )}
      </Loaded>
      <DeadLetters
        title={t('Dead letters of the server’s own receivers')}
        list={async (after, signal) => {
          const page = await call('GET', '/v1/admin/hooks/failed', { query: { after }, signal });
          return { ...page, items: page.items.map((letter) => ({ ...letter, failed_at: letter.set_aside_at })) };
        }}
        retry={(body) => call('POST', '/v1/admin/hooks/retry', { body })}
        drop={(body, reason) => call('POST', '/v1/admin/hooks/drop', { body, reason })}
      />
    </>
  );
}
