// Saving and publishing need a cluster whose nodes are all upgraded.
import { UsherError } from '../../api/connect';
import { t } from '../../text/t';

/**
 * Reports whether an error means that an upgrade is incomplete. An old node rejects the route, a parameter or a field as unknown.
 * An upgraded node responds with `starting` until all the others are upgraded.
 */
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
