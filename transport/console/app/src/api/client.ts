// Every call of the console goes through this module, in the session of the person who is signed in.
import { BASE } from './base';
import { connect } from './connect';
import { fetchInSession } from './credentials';
import { askingToOverride } from './override';

export { saveAs, UsherError, type Client } from './connect';

const connection = connect({ base: BASE, fetch: fetchInSession });
export const client = { ...connection, call: askingToOverride(connection.call) };
export const { call, send } = client;
