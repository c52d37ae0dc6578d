// Searching in numbers that ascend.

/** The first place whose value is not below another. @param {ArrayLike<number>} values @param {number} value */
export function lowerBound(values, value) {
  let [low, high] = [0, values.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (values[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
