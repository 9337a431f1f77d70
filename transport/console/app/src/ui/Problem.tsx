import { errorDetails, explain } from '../text/errors';
import { t } from '../text/t';
import { Details, Notice } from './display';

export { explain };

/** A mistake in a form that the console finds itself. `field` is the name of the field, as in the API's errors. */
export class InputError extends Error {
  constructor(readonly field: string, message: string) {
    super(message);
  }
}

/** Shows an error. Its details have the request id, by which the operator can find it in the log. */
export function Problem({ error, fieldLabel, onRetry }: { error: unknown; fieldLabel?: string; onRetry?: () => void }) {
  return (
    <Notice tone="bad" action={onRetry && <button type="button" class="button plain" onClick={onRetry}>{t('Try again')}</button>}>
      <p>{explain(error, fieldLabel)}</p>
      <Details items={errorDetails(error)} />
    </Notice>
  );
}
