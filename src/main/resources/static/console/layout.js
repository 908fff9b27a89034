/** Calculates the positions of the nodes in a graph. */

/**
 * Assigns a column and a row to each node. Starting from the centre node, the target of each arrow is placed one column
 * to the right of its source.
 *
 * @param {{id: string}[]} nodes
 * @param {{from: string, to: string}[]} arrows
 * @param {string} centre
 */
export function arrange(nodes, arrows, centre) {
  const columns = new Map([[centre, 0]]);
  for (const [id, column] of columns) {
    for (const { from, to } of arrows) {
      if (from === id && !columns.has(to)) columns.set(to, column + 1);
      if (to === id && !columns.has(from)) columns.set(from, column - 1);
    }
  }
  const least = Math.min(...columns.values());
  /** @type {number[]} */
  const filled = [];
  /** @type {Map<string, {column: number, row: number}>} */
  const places = new Map();
  for (const { id } of nodes) {
    const column = (columns.get(id) ?? 0) - least;
    const row = filled[column] ?? 0;
    filled[column] = row + 1;
    places.set(id, { column, row });
  }
  const rows = Math.max(...Array.from(filled, (row) => row ?? 0));
  for (const place of places.values()) place.row += (rows - filled[place.column]) / 2;
  return places;
}
