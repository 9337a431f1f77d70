import { Plus, Webhook as WebhookIcon } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { Attempt } from '../api/action';
import { call } from '../api/client';
import { useLoad } from '../api/load';
import type { Api } from '../api/types';
import { formatDateTime } from '../text/format';
import { t } from '../text/t';
import { Badge, Button, Card, CheckField, Confirm, Dialog, Empty, Form, Loaded, Table, TextField, toast } from '../ui';
import { DeadLetters } from './DeadLetters';
import { Secrets } from './Secrets';

type Webhook = Api['VenueWebhook'];
type Asking = { to: 'add' } | { to: 'change' | 'rotate' | 'delete' | 'copy'; webhook: Webhook };

const pathOf = ({ venue_id, webhook_id }: Webhook) => ({ venue_id, webhook_id });

export function VenueWebhooks({ venueId }: { venueId: string }) {
  const load = useLoad((signal) => call('GET', '/v1/venues/{venue_id}/webhooks', { path: { venue_id: venueId }, signal }), [venueId]);
  const [asking, setAsking] = useState<Asking>();
  const close = () => setAsking((now) => (now === asking ? undefined : now)); // a dialog may have opened the next one

  function saved(webhook: Webhook) {
    setAsking(webhook.secret ? { to: 'copy', webhook } : undefined);
    load.reload();
  }
  async function remove(webhook: Webhook, attempt: Attempt) {
    await call('DELETE', '/v1/venues/{venue_id}/webhooks/{webhook_id}', { path: pathOf(webhook), ...attempt });
    toast(t('The webhook is deleted.'));
    load.reload();
  }
  const buttons = (webhook: Webhook) => (
    <div class="operations-buttons">
      <Button onClick={() => setAsking({ to: 'change', webhook })}>{t('Change')}</Button>
      <Button onClick={() => setAsking({ to: 'rotate', webhook })}>{t('Rotate secret')}</Button>
      <Button onClick={() => setAsking({ to: 'delete', webhook })}>{t('Delete')}</Button>
    </div>
  );
  return (
    <>
      <Card title={t('Webhooks')} actions={<Button kind="primary" icon={Plus} onClick={() => setAsking({ to: 'add' })}>{t('New webhook')}</Button>}>
        <Loaded load={load}>
          {({ items }) => (
            <Table
              label={t('Webhooks')}
              rows={items}
              rowKey={(webhook) => webhook.webhook_id}
              empty={<Empty icon={WebhookIcon} title={t('This venue has no webhooks')}>{t('A webhook tells a shop about each order and refund.')}</Empty>}
              columns={[
                { title: t('URL'), cell: (webhook) => <code>{webhook.url}</code> },
                { title: t('Delivery'), minor: true, cell: ({ pending_since }) => (pending_since ? <Badge tone="warn">{t('Behind since {time}', { time: formatDateTime(pending_since) })}</Badge> : <Badge tone="good">{t('Up to date')}</Badge>) },
                { title: t('Actions'), end: true, cell: buttons },
              ]}
            />
          )}
        </Loaded>
      </Card>
      {load.value?.items.map((webhook) => <DeadLettersOf key={webhook.webhook_id} webhook={webhook} />)}
      {(asking?.to === 'add' || asking?.to === 'change') && <Edit venueId={venueId} webhook={asking.to === 'change' ? asking.webhook : undefined} onSaved={saved} onClose={close} />}
      {asking?.to === 'rotate' && <Rotate webhook={asking.webhook} onSaved={saved} onClose={close} />}
      {asking?.to === 'copy' && <Secrets title={t('The secret that signs the messages')} secrets={[[t('Secret'), asking.webhook.secret]]} onClose={close} />}
      {asking?.to === 'delete' && (
        <Confirm title={t('Delete the webhook')} confirm={t('Delete webhook')} onConfirm={(attempt) => remove(asking.webhook, attempt)} onClose={close}>
          <p>{t('{url} gets no more messages. Its dead letters and undelivered messages are dropped.', { url: asking.webhook.url })}</p>
        </Confirm>
      )}
    </>
  );
}

function DeadLettersOf({ webhook }: { webhook: Webhook }) {
  const path = pathOf(webhook);
  return (
    <DeadLetters
      title={t('Dead letters of {url}', { url: webhook.url })}
      list={(after, signal) => call('GET', '/v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters', { path, query: { after }, signal })}
      retry={(body) => call('POST', '/v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/retry', { path, body })}
      drop={(body, reason) => call('POST', '/v1/venues/{venue_id}/webhooks/{webhook_id}/dead-letters/drop', { path, body, reason })}
    />
  );
}

interface Editing {
  onSaved: (webhook: Webhook) => void;
  onClose: () => void;
}

function Edit({ venueId, webhook, onSaved, onClose }: Editing & { venueId: string; webhook?: Webhook }) {
  const [body, setBody] = useState({ url: webhook?.url ?? '', news: webhook?.news ?? false, imported: webhook?.imported ?? false });
  const save = (attempt: Attempt) => webhook
    ? call('PATCH', '/v1/venues/{venue_id}/webhooks/{webhook_id}', { path: pathOf(webhook), body, ...attempt })
    : call('POST', '/v1/venues/{venue_id}/webhooks', { path: { venue_id: venueId }, body, ...attempt });
  return (
    <Dialog title={webhook ? t('Change the webhook') : t('New webhook')} onClose={onClose}>
      <Form submit={t('Save webhook')} onSubmit={(attempt) => save(attempt).then(onSaved)}>
        <TextField label={t('URL')} name="url" type="url" required value={body.url} onChange={(url) => setBody({ ...body, url })} />
        <CheckField label={t('Also send notifications about events')} value={body.news} onChange={(news) => setBody({ ...body, news })} />
        <CheckField label={t('Also send imported orders')} value={body.imported} onChange={(imported) => setBody({ ...body, imported })} />
      </Form>
    </Dialog>
  );
}

function Rotate({ webhook, onSaved, onClose }: Editing & { webhook: Webhook }) {
  const [leaked, setLeaked] = useState(false);
  const rotate = (attempt: Attempt) => call('POST', '/v1/venues/{venue_id}/webhooks/{webhook_id}/rotate-secret', { path: pathOf(webhook), body: leaked ? { overlap_seconds: 0 } : {}, ...attempt });
  return (
    <Confirm title={t('Rotate the secret')} confirm={t('Rotate secret')} onConfirm={(attempt) => rotate(attempt).then(onSaved)} onClose={onClose}>
      <p>{leaked ? t('The receiver rejects all messages until it has the new secret.') : t('Messages are signed with both secrets for 24 hours. Give the receiver the new one within that time.')}</p>
      <CheckField label={t('The secret has leaked: stop using it at once')} value={leaked} onChange={setLeaked} />
    </Confirm>
  );
}
