// Lengths as people measure them. Neighbouring seats are taken to be half a metre apart.
import { SEAT_PITCH } from '../../../../../web/static/event/units.js';
import { formatNumber } from '../../text/format';
import { t } from '../../text/t';

/** The map's units in a metre. */
export const METRE = 2 * SEAT_PITCH;

export const lengthText = (length: number): string => t('{length} m', { length: formatNumber(length / METRE, 1) });

export const sizeText = (width: number, height: number): string => `${lengthText(width)} × ${lengthText(height)}`;
