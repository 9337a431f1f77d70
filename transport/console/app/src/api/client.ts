// Every call of the console goes through this module, in the session of the person who is signed in.
import { BASE } from './base';
import { connect } from './connect';
import { fetchInSession } from './credentials';

export { saveAs, UsherError, type Client } from './connect';

export const client = connect({ base: BASE, fetch: fetchInSession });
export const { call, send } = client;
