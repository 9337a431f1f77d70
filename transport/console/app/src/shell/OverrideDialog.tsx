import { overrideQuestions, type OverrideQuestion } from '../api/override';
import { serverText, type UsherError } from '../api/connect';
import { asSentence, fieldName, inStaffWords } from '../text/server';
import { plural, t } from '../text/t';
import { Button, Dialog, Notice } from '../ui';

/** Asks whether to insist on a write that the server has objected to. The safe button comes first, and so has the focus. */
export function OverrideDialog() {
  const question = overrideQuestions.value.at(0);
  if (!question) return null;
  const { answer } = question;
  const { title, cause, risk, decline, insist } = textsOf(question);
  return (
    <Dialog title={title} onClose={() => answer(false)}>
      <div class="stack">
        <p>{cause}</p>
        <Notice tone="warn">{risk}</Notice>
        <div class="row">
          <Button onClick={() => answer(false)}>{decline}</Button>
          <Button kind="danger" onClick={() => answer(true)}>{insist}</Button>
        </div>
      </div>
    </Dialog>
  );
}

/** The last sentence of such a rejection names the field that this dialog sets. */
const WAY_OUT = /\. (?:(?!\. ).)*, or set (?:override|allow_guessable)\b.*$/;

/** Returns the server's account, which names the codes or places. */
function causeOf(error: UsherError): string {
  const { field = '' } = error;
  const problem = inStaffWords((serverText(error) ?? '').replace(`${field}: `, '').replace(WAY_OUT, ''));
  return asSentence(problem.startsWith('is ') ? `${fieldName(field)} ${problem}` : problem);
}

function textsOf({ objection, error }: OverrideQuestion) {
  const usual = { cause: causeOf(error), decline: t('Go back') };
  switch (objection) {
    case 'guessable':
      return { ...usual, title: t('This is easy to guess'), risk: t('Whoever guesses it can use it.'), insist: t('Use it anyway') };
    case 'drops_settings':
      return { ...usual, title: t('Some settings would be lost'), risk: t('Places that only have new names would go on general sale, at the general prices.'), insist: t('Accept the loss') };
    case 'releases_early':
      return { ...usual, title: t('Blocks do not move with the event'), risk: t('Their places would go on sale long before the new date.'), insist: t('Postpone anyway') };
    case 'places_promised': {
      const available = 'available' in error ? Number(error.available) : 0;
      const left = available > 0 ? plural('Only {n} place is not promised.', 'Only {n} places are not promised.', available) : t('All available places are promised.');
      return {
        title: t('These places are promised'), cause: `${t('The waiting room has guaranteed tickets to the buyers who are inside.')} ${left}`,
        risk: t('If you go on, some of these buyers may find too few tickets.'), decline: t('Keep the guarantee'), insist: t('Take them anyway'),
      };
    }
  }
}
