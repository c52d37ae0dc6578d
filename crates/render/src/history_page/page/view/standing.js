// What stands out and what is faded.

/** How strongly each operation is drawn just now. */
export class Standing {
  /**
   * @param {number} count How many operations there are.
   * @param {{culprits: number[], rows: number[], cycle: any[]} | null} contradiction
   * @param {{place: Int32Array, step: number} | null} progress Places in the order, from 1, and how many steps are done.
   * @param {Int32Array | null} hits What a search found.
   */
  constructor(count, contradiction, progress, hits) {
    this.culprits = contradiction?.culprits ?? [];
    this.progress = progress;
    // A cycle is about few transactions among many, and so is a search.
    const sets = [contradiction && contradiction.cycle.length > 0 ? contradiction.rows : null, hits].filter(Boolean);
    this.masks = sets.map((rows) => {
      const mask = new Uint8Array(count);
      for (const row of rows) mask[row] = 1;
      return mask;
    });
  }

  /** @param {number} row @returns {number} */
  alpha(row) {
    if (this.masks.some((mask) => mask[row] === 0)) return 0.25;
    if (!this.progress) return 1;
    const place = this.progress.place[row];
    return place > 0 && place <= this.progress.step ? 1 : 0.3;
  }

  isCulprit(row) {
    return this.culprits.includes(row);
  }
}
