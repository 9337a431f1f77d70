// Saving and publishing need a cluster whose nodes are all upgraded.
import { UsherError } from '../../api/connect';
import { t } from '../../text/t';

/** An old node does not know the route, or one of its parameters or fields. A new one waits for the others. */
export function needsUpgrade(error: unknown): boolean {
  if (!(error instanceof UsherError)) return false;
  const { code, detail } = error;
  if (code === 'bad_request') return /is not a known (parameter|field)$/.test(detail);
  return code === 'starting' ? detail.includes('not upgraded') : ['not_found', 'method_not_allowed'].includes(code);
}

export const upgradeText = () => t('Saving and publishing have to wait until all nodes are upgraded.');

/** Returns the error to show, since an old node's own words would not tell a person what to do. */
export const shownError = (error: unknown, text = upgradeText()) => (needsUpgrade(error) ? new Error(text, { cause: error }) : error);

export const shownMoveError = (error: unknown) => shownError(error, t('Moving has to wait until all nodes are upgraded.'));
