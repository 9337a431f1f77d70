import { UsherError } from '../api/connect';
import { t } from '../text/t';
import { Notice } from './display';

/** A mistake in a form that the console finds itself. `field` is the name of the field, as in the API's errors. */
export class InputError extends Error {
  constructor(readonly field: string, message: string) {
    super(message);
  }
}

/** Returns what went wrong, and for a write whose response was lost, what to do. `fieldLabel` replaces the API's name of the field. */
export function explain(error: unknown, fieldLabel?: string): string {
  if (!(error instanceof UsherError)) return error instanceof Error ? error.message : String(error);
  if (error.outcome === 'unknown') return t('The server did not confirm this. Try again: it will not be done twice.');
  if (error.status === 0) return t('The server cannot be reached. Check the connection, and try again.');
  const detail = error.detail || error.title || error.code;
  const text = fieldLabel && error.field && detail.startsWith(error.field) ? fieldLabel + detail.slice(error.field.length) : detail;
  return text.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase()).replace(/(?<=[\w)"])$/, '.');
}

/** Shows an error, with the request id by which the operator can find it in the log. */
export function Problem({ error, fieldLabel, onRetry }: { error: unknown; fieldLabel?: string; onRetry?: () => void }) {
  const requestId = error instanceof UsherError && error.status >= 500 ? error.requestId : '';
  return (
    <Notice tone="bad" action={onRetry && <button type="button" class="button plain" onClick={onRetry}>{t('Try again')}</button>}>
      {explain(error, fieldLabel)} {requestId && <small>{t('Request {id}', { id: requestId })}</small>}
    </Notice>
  );
}
