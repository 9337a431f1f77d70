/**
 * The binary frames of subprotocol usher.v1.bin.
 *
 *     byte 0        1 snapshot, 2 delta
 *     uvarint       id of the subscription that this answers
 *     snapshot:     uvarint version · uvarint N · 16 bytes epoch · ⌈N/4⌉ bytes packed map
 *     delta:        uvarint from · uvarint to · uvarint count · count × uvarint (index − previous − 1)·4 + state
 *                   (previous is −1 before the first, so indexes ascend and never repeat)
 *
 * decodeFrame throws if a frame is shorter or longer than its fields say. The caller then drops the connection, so that it never
 * shows a wrong map.
 */

const SNAPSHOT = 1;
const DELTA = 2;
const EPOCH_BYTES = 16;

class Reader {
  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    this.bytes = bytes;
    this.at = 0;
  }

  byte() {
    if (this.at >= this.bytes.length) throw new RangeError('frame ends early');
    return this.bytes[this.at++];
  }

  /**
   * Reads an unsigned LEB128 number, least significant group first. It multiplies instead of shifting: versions may pass 2³², where
   * JavaScript's shifts wrap. Above 2⁵³ numbers are not exact, so it throws.
   */
  uvarint() {
    let value = 0;
    let unit = 1;
    for (;;) {
      const byte = this.byte();
      value += (byte & 0x7f) * unit;
      if (value > Number.MAX_SAFE_INTEGER) throw new RangeError('number over 2^53');
      if (byte < 0x80) return value;
      unit *= 128;
    }
  }

  /** @param {number} n */
  take(n) {
    if (n > this.bytes.length - this.at) throw new RangeError('frame ends early');
    const part = this.bytes.slice(this.at, this.at + n);
    this.at += n;
    return part;
  }

  end() {
    if (this.at !== this.bytes.length) throw new RangeError(`${this.bytes.length - this.at} bytes after the frame's end`);
  }
}

/**
 * Decodes a binary frame of the subprotocol `usher.v1.bin`. You need this only if you manage the websocket yourself.
 *
 * @param {ArrayBuffer|Uint8Array} data
 * @returns {{kind: "snapshot", id: number, version: number, n: number, epoch: string, packed: Uint8Array}
 *         | {kind: "delta", id: number, from: number, to: number, seats: [number, number][]}}
 */
export function decodeFrame(data) {
  const r = new Reader(data instanceof Uint8Array ? data : new Uint8Array(data));
  const kind = r.byte();
  const id = r.uvarint();
  if (kind === SNAPSHOT) return snapshot(r, id);
  if (kind === DELTA) return delta(r, id);
  throw new RangeError(`unknown frame ${kind}`);
}

/** @param {Reader} r @param {number} id */
function snapshot(r, id) {
  const version = r.uvarint();
  const n = r.uvarint();
  const epoch = hex(r.take(EPOCH_BYTES));
  const packed = r.take(Math.ceil(n / 4));
  r.end();
  return { kind: /** @type {const} */ ('snapshot'), id, version, n, epoch, packed };
}

/** @param {Reader} r @param {number} id */
function delta(r, id) {
  const from = r.uvarint();
  const to = r.uvarint();
  const count = r.uvarint();
  // Each change takes at least one byte. A larger count is wrong, and would make the next line allocate memory for it.
  if (count > r.bytes.length - r.at) throw new RangeError('frame ends early');
  /** @type {[number, number][]} */
  const seats = new Array(count);
  let previous = -1;
  for (let k = 0; k < count; k++) {
    const value = r.uvarint();
    const index = previous + 1 + Math.floor(value / 4);
    seats[k] = [index, value % 4];
    previous = index;
  }
  r.end();
  return { kind: /** @type {const} */ ('delta'), id, from, to, seats };
}

/** Writes an epoch as the JSON messages do: in lower-case hexadecimal. @param {Uint8Array} bytes */
export function hex(bytes) {
  let text = '';
  for (const b of bytes) text += b.toString(16).padStart(2, '0');
  return text;
}

/** @param {string} text standard base64 @returns {Uint8Array} */
export function fromBase64(text) {
  const raw = atob(text);
  const bytes = new Uint8Array(raw.length);
  for (let i = 0; i < raw.length; i++) bytes[i] = raw.charCodeAt(i);
  return bytes;
}
