import { Usher } from '../../../../web/static/usher.js';
import { fetchInSession, socketInSession } from './credentials';

/** The buyers' client, for websocket subscriptions (`usher.live`), charts and seats. */
export const usher = new Usher({ fetch: fetchInSession, WebSocket: globalThis.WebSocket && socketInSession() });
