// Reading a block: sections, numbers in base 128, texts.

/** A reader over bytes. */
export class Reader {
  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    this.bytes = bytes;
    this.at = 0;
  }

  /** The next number; exact up to 2^53. @returns {number} */
  next() {
    const bytes = this.bytes;
    let byte = bytes[this.at++];
    if (byte < 128) return byte;
    let value = byte & 127;
    let shift = 128;
    do {
      byte = bytes[this.at++];
      value += (byte & 127) * shift;
      shift *= 128;
    } while (byte >= 128);
    return value;
  }

  /**
   * The next numbers: `next` again and again, but for the time that takes. Always the same sort of array, so that the browser has
   * to learn only once how this loop is run fast.
   * @param {number} count @param {number} [offset] What is added to each. @returns {Float64Array}
   */
  numbers(count, offset = 0) {
    const bytes = this.bytes;
    const found = new Float64Array(count);
    let at = this.at;
    for (let i = 0; i < count; i++) {
      let byte = bytes[at++];
      let value = byte & 127;
      for (let shift = 128; byte >= 128; shift *= 128) {
        byte = bytes[at++];
        value += (byte & 127) * shift;
      }
      found[i] = value + offset;
    }
    this.at = at;
    return found;
  }

  /** Whether everything was read. */
  get done() {
    return this.at >= this.bytes.length;
  }

  /** The next section, as a reader of its own. @returns {Reader} */
  section() {
    const length = this.next();
    const end = this.at + length;
    if (!(end <= this.bytes.length)) throw new Error('the block ends too early');
    const section = new Reader(this.bytes.subarray(this.at, end));
    this.at = end;
    return section;
  }
}

/** Texts kept as one, which is read when the first of them is asked for; each is cut out when it is. */
export class Texts {
  /**
   * @param {Uint8Array} blob All texts, in UTF-8.
   * @param {Reader} lengths How long each is, in units of UTF-16.
   */
  constructor(blob, lengths) {
    this.bytes = blob;
    this.lengths = lengths;
  }

  get blob() {
    return (this.letters ??= new TextDecoder().decode(this.bytes));
  }

  /** Where each text ends, and before them where the first begins. */
  get ends() {
    return (this.places ??= endsOf(this.lengths));
  }

  get count() {
    return this.ends.length - 1;
  }

  /** @param {number} number @returns {string} */
  get(number) {
    return this.blob.slice(this.ends[number], this.ends[number + 1]);
  }
}

function endsOf(lengths) {
  const ends = [0];
  for (let end = 0; !lengths.done;) ends.push(end += lengths.next());
  return Float64Array.from(ends);
}
