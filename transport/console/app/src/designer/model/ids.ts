// Generates ids and keys. An id does not encode a label or a position, so it never has to change. The counter is not stored in the
// design: an undo would rewind it, and a new seat could get the id of one that has been published, and perhaps sold.
import type { Key } from './design';

/** 40 random bits keep apart the ids of different visits to the designer. No letter looks like a digit. */
const PREFIX = Array.from(crypto.getRandomValues(new Uint8Array(8)), (byte) => '0123456789abcdefghjkmnpqrstvwxyz'[byte % 32]).join('');

let issued = 0;

/** Returns an id for a seat or an area that no chart has had. It begins with a letter, so that no spreadsheet takes it for a number. */
export const newId = (): string => `s${PREFIX}-${++issued}`;

/** Returns a key for a section, a row or a drawing. */
export const newKey = (): Key => `#${newId()}`;
