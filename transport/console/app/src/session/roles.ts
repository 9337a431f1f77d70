import type { Api } from '../api/types';
import { t } from '../text/t';

export type Role = Api['Session']['role'];

/** The roles that a person can have, with their names and what they are for. */
export const roles = (): Record<Role, { name: string; hint: string }> => ({
  door: { name: t('Door'), hint: t('Checks tickets in.') },
  viewer: { name: t('Viewer'), hint: t('Sees orders and reports, and changes nothing.') },
  'box-office': { name: t('Box office'), hint: t('Sells, refunds, blocks seats and runs waiting rooms.') },
  shop: { name: t('Shop'), hint: t('Also creates events and charts.') },
  admin: { name: t('Admin'), hint: t('May do everything.') },
});

export const roleName = (role: string) => roles()[role as Role]?.name ?? role;
