import { overrideQuestions } from '../api/override';
import { plural, t } from '../text/t';
import { Button, Dialog, Notice } from '../ui';

/** Asks before a sale or a block breaks a waiting room's guarantee. The safe button comes first, and so has the focus. */
export function OverrideDialog() {
  const question = overrideQuestions.value.at(0);
  if (!question) return null;
  const { available, answer } = question;
  return (
    <Dialog title={t('These places are promised')} onClose={() => answer(false)}>
      <div class="stack">
        <p>
          {t('The waiting room has guaranteed tickets to the buyers who are inside.')}{' '}
          {available > 0 ? plural('Only {n} place is not promised.', 'Only {n} places are not promised.', available) : t('All available places are promised.')}
        </p>
        <Notice tone="warn">{t('If you go on, some of these buyers may find too few tickets.')}</Notice>
        <div class="row">
          <Button onClick={() => answer(false)}>{t('Keep the guarantee')}</Button>
          <Button kind="danger" onClick={() => answer(true)}>{t('Take them anyway')}</Button>
        </div>
      </div>
    </Dialog>
  );
}
