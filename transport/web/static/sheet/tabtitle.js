/** Puts a status before the page's title, for buyers who wait in another tab. The page may change its title meanwhile. */
export class TabTitle {
  /** What stands before the page's own title; '' if nothing does. */
  #prefix = '';

  /** @param {{title: string}} page  the document */
  constructor(page) {
    this.page = page;
  }

  /** @param {string} status  '' restores the title */
  show(status) {
    const { title } = this.page;
    // Browsers collapse the spaces of a title, and the prefix must be found in it again.
    const prefix = status.replace(/[\t\n\f\r ]+/g, ' ').trim();
    if (!prefix && !this.#prefix) return;
    const own = title === this.#prefix ? '' : this.#prefix ? title.replace(`${this.#prefix} · `, '') : title;
    const wanted = [prefix, own].filter(Boolean).join(' · ');
    this.#prefix = prefix;
    if (wanted !== title) this.page.title = wanted;
  }
}
