import { fromBase64 } from './frames.js';

/** The hottest class; 0 is quiet. Each class is four times as contested as the one below it. */
export const MAX_CLASS = 7;

/**
 * The heat of an event's seats and sections, built from the websocket's `heat` frames: the first has all classes, and later ones only
 * changes. You need this only if you manage the websocket yourself; otherwise use `onHeat` of `watchEvent`.
 */
export class HeatMap {
  constructor() {
    /** Whether a message with all classes has arrived. Changes are ignored before that. */
    this.known = false;
    /** The class of each seat in chart order, 0…MAX_CLASS. Has one entry too many if the number of seats is odd. */
    this.classes = new Uint8Array(0);
    /** The class of each section in chart order. */
    this.sections = new Uint8Array(0);
    /** The number of connections viewing the event. */
    this.viewers = 0;
    /** @type {{viewers: number, chance: number}|null} the heat of this connection's focus; null if not known yet */
    this.focus = null;
  }

  /**
   * Applies a frame.
   *
   * @param {{classes?: string, seats?: [number, number][], sections?: any[], viewers?: number, focus?: {viewers: number, chance: number}}} body
   * @returns {{seats: number[], sections: number[]}|null} the indexes whose class changed; null: all may have changed
   */
  apply(body) {
    if (body.viewers !== undefined) this.viewers = body.viewers;
    if (body.focus) this.focus = body.focus;
    if (body.classes !== undefined) {
      this.classes = unpack(fromBase64(body.classes));
      this.sections = Uint8Array.from(body.sections ?? []);
      this.known = true;
      return null;
    }
    if (!this.known) return { seats: [], sections: [] };
    return { seats: change(this.classes, body.seats), sections: change(this.sections, body.sections) };
  }
}

/** Unpacks two classes a byte, the lower four bits first. @param {Uint8Array} bytes */
function unpack(bytes) {
  const classes = new Uint8Array(bytes.length * 2);
  for (let i = 0; i < classes.length; i++) classes[i] = Math.min(MAX_CLASS, (bytes[i >> 1] >> ((i & 1) << 2)) & 15);
  return classes;
}

/** Applies changes to `classes`. @param {Uint8Array} classes @param {[number, number][]} [list] @returns {number[]} the indexes whose class changed */
function change(classes, list = []) {
  const changed = [];
  for (const [i, to] of list) {
    if (i >= classes.length || classes[i] === to) continue;
    classes[i] = Math.min(MAX_CLASS, to);
    changed.push(i);
  }
  return changed;
}
