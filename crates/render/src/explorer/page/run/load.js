// From the letters in the page to bytes.

/**
 * Undoes base64 and zlib with what the browser has. The chunks are read here, because a `Response` that collects them takes three
 * times as long.
 * @param {string} letters
 * @returns {Promise<Uint8Array>}
 */
export async function unpack(letters) {
  const { readable, writable } = new DecompressionStream('deflate');
  const writer = writable.getWriter();
  // If the bytes are no zlib the reader is told.
  for (const step of [writer.write(fromBase64(letters)), writer.close()]) step.catch(() => {});
  const reader = readable.getReader();
  const chunks = [];
  for (let next = await reader.read(); !next.done; next = await reader.read()) chunks.push(next.value);
  return joined(chunks);
}

/** @param {Uint8Array[]} chunks @returns {Uint8Array} */
function joined(chunks) {
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  chunks.reduce((at, chunk) => (bytes.set(chunk, at), at + chunk.length), 0);
  return bytes;
}

/** @param {string} letters @returns {Uint8Array} */
function fromBase64(letters) {
  if (typeof Uint8Array.fromBase64 === 'function') return Uint8Array.fromBase64(letters);
  const text = atob(letters);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return bytes;
}
