// Every call of the console goes through this module, in the session of the person who is signed in.
import { connect } from './connect';
import { fetchInSession } from './credentials';

export { saveAs, UsherError, type Client } from './connect';

export const client = connect({ fetch: fetchInSession });
export const { call, send } = client;
