import type { Api } from '../api/types';
import { t } from '../text/t';
import { useMailEnabled } from './sending';

/** Says which buyers hear of a postponement, a corrected time zone or a cancellation. */
export function WhoIsTold({ event }: { event: Api['Event'] }) {
  const mail = useMailEnabled();
  if (mail === undefined) return null;
  const told = {
    everyone: t('Usher e-mails every buyer whose order has an address.'),
    guests: t('Usher e-mails guests, and buyers who have had mail from it. Tell the others yourself: the tab Orders exports their addresses.'),
    nobody: t('Usher e-mails nobody. Tell the buyers yourself: the tab Orders exports their addresses.'),
  };
  return <p>{told[mail ? (event.mail_to ?? 'guests') : 'nobody']}</p>;
}
