import { MailCheck } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { usePages, type Page } from '../api/load';
import { EventName } from '../shell/names';
import { eventPath, orderPath } from '../shell/paths';
import { formatDateTime } from '../text/format';
import { plural, t } from '../text/t';
import { ActionButton, Badge, Button, Card, Confirm, Details, Empty, PagedTable, toast } from '../ui';

interface Letter {
  message_id: string;
  type: string;
  event_id: string;
  booking_id?: string;
  status?: number;
  failed_at: string;
  retrying?: boolean;
  /** Which of the server's own receivers it is for. */
  hook?: number;
  host?: string;
}

export type Choice = { all: true } | { message_ids: string[]; hook?: number };

interface Props {
  title: string;
  list: (after: string | undefined, signal: AbortSignal) => Promise<Page<Letter>>;
  retry: (choice: Choice) => Promise<{ messages: number }>;
  drop: (choice: Choice, reason: string) => Promise<{ messages: number }>;
}

/** Lists webhook messages that could not be delivered, to retry or drop them. They are of a venue's webhook, or of the server's. */
export function DeadLetters({ title, list, retry, drop }: Props) {
  const pages = usePages(list, []);
  const [dropping, setDropping] = useState<Choice>();
  const { items = [], next } = pages.value ?? {};
  const only = (letter: Letter): Choice => ({ message_ids: [letter.message_id], hook: letter.hook });

  async function sendAgain(choice: Choice) {
    toast(plural('{n} message is being sent again.', '{n} messages are being sent again.', (await retry(choice)).messages));
    pages.reload();
  }
  async function discard(choice: Choice, reason: string) {
    toast(plural('{n} message was dropped.', '{n} messages were dropped.', (await drop(choice, reason)).messages));
    pages.reload();
  }
  const actions = (
    <>
      <Button busy={pages.loading} onClick={pages.reload}>{t('Refresh')}</Button>
      {items.length > 0 && <ActionButton action={() => sendAgain({ all: true })}>{t('Retry all')}</ActionButton>}
      {items.length > 0 && <Button onClick={() => setDropping({ all: true })}>{t('Drop all')}</Button>}
    </>
  );
  return (
    <Card title={title} actions={actions}>
      <PagedTable
        label={title}
        pages={pages}
        rowKey={(letter) => `${letter.hook} ${letter.message_id}`}
        empty={<Empty icon={MailCheck} title={t('No dead letters')} />}
        columns={[
          { title: t('Message'), cell: (letter) => <Link href={letter.booking_id ? orderPath(letter.booking_id) : eventPath(letter.event_id)}>{letter.booking_id ? t('About an order') : t('About an event')}</Link> },
          { title: t('Event'), minor: true, cell: (letter) => <EventName id={letter.event_id} /> },
          { title: t('Response'), minor: true, cell: (letter) => <>{letter.status ? t('Rejected') : t('None')} <span class="muted">{letter.host}</span><Details items={[[t('Type'), letter.type], [t('Status'), letter.status], [t('Message'), letter.message_id]]} /></> },
          { title: t('Failed'), minor: true, cell: (letter) => formatDateTime(letter.failed_at) },
          {
            title: t('Actions'),
            end: true,
            cell: (letter) => letter.retrying ? <Badge tone="info">{t('Being sent')}</Badge> : (
              <div class="operations-buttons">
                <ActionButton action={() => sendAgain(only(letter))}>{t('Retry')}</ActionButton>
                <Button onClick={() => setDropping(only(letter))}>{t('Drop')}</Button>
              </div>
            ),
          },
        ]}
      />
      {dropping && (
        <Confirm title={t('Drop dead letters')} confirm={t('Drop')} onConfirm={({ reason }) => discard(dropping, reason)} onClose={() => setDropping(undefined)}>
          <p>
            {'all' in dropping && next
              ? t('This drops more than {n} messages. The receiver never learns of these changes.', { n: items.length })
              : plural('This drops {n} message. The receiver never learns of this change.', 'This drops {n} messages. The receiver never learns of these changes.', 'all' in dropping ? items.length : 1)}
          </p>
        </Confirm>
      )}
    </Card>
  );
}
