// The addresses of screens that others link to, below /console.
import { segment } from '../../../../web/static/client/http.js';

export const eventPath = (eventId: string, tab = '') => `/events/${segment(eventId)}${tab && `/${tab}`}`;
export const orderPath = (bookingId: string) => `/orders/${segment(bookingId)}`;
export const chartPath = (chartId: string) => `/charts/${segment(chartId)}`;
export const designPath = (chartId: string) => `${chartPath(chartId)}/design`;
export const doorPath = (eventId: string) => `/door/${segment(eventId)}`;
