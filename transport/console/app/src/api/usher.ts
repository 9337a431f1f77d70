import { Usher } from '../../../../web/static/usher.js';
import { BASE } from './base';
import { fetchInSession, socketInSession } from './credentials';

/** The buyers' client, for websocket subscriptions (`usher.live`), charts and seats. */
export const usher = new Usher({ base: BASE, fetch: fetchInSession, WebSocket: globalThis.WebSocket && socketInSession() });
