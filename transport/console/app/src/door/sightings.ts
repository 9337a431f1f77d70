/** A code counts as taken away once it has been missing for this long, in milliseconds, and in this many frames. */
const GONE = { after: 2500, frames: 5 };

/** Picks the codes to scan from a camera's frames. One that stays in view is scanned once, even if some frames miss it. */
export class Sightings {
  readonly #scanned = new Map<string, { at: number; missed: number }>();

  /** Returns the code to scan, if any. `visible` has the one nearest to the middle first: of a sheet with several, only that counts. */
  next(visible: string[], now: number): string | undefined {
    for (const [text, seen] of this.#scanned) {
      if (visible.includes(text)) this.#scanned.set(text, { at: now, missed: 0 });
      else if (++seen.missed >= GONE.frames && now - seen.at > GONE.after) this.#scanned.delete(text);
    }
    const [aimedAt] = visible;
    if (aimedAt === undefined || this.#scanned.has(aimedAt)) return undefined;
    this.#scanned.set(aimedAt, { at: now, missed: 0 });
    return aimedAt;
  }
}
