// The addresses of screens that others link to, below /console.
import { segment } from '../../../../web/static/client/http.js';

export const eventPath = (eventId: string, tab = '') => `/events/${segment(eventId)}${tab && `/${tab}`}`;
export const orderPath = (bookingId: string) => `/orders/${segment(bookingId)}`;
/** The orders with money still to pay out, of one event or of all. */
export const owedOrdersPath = (eventId?: string) => `${eventId ? eventPath(eventId, 'orders') : '/orders'}?show=owed`;
export const chartPath = (chartId: string) => `/charts/${segment(chartId)}`;
export const designPath = (chartId: string) => `${chartPath(chartId)}/design`;
export const venuePath = (venueId: string) => `/venues/${segment(venueId)}`;
export const stockPath = (stockId: string) => `/stocks/${segment(stockId)}`;
export const doorPath = (eventId: string) => `/door/${segment(eventId)}`;
