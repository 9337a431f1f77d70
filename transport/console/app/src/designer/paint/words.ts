import { t } from '../../text/t';
import type { Coat, Mark } from './coat';

export const markNames = (): Record<Mark, string> => ({ accessible: t('Wheelchair'), companion: t('Companion'), restricted_view: t('Restricted view'), whole: t('Sold whole') });

export const nameOfCoat = (coat: Coat): string => ('mark' in coat ? markNames()[coat.mark] : coat.category || t('No category'));
