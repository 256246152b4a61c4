/** Decompresses data embedded in the document. `data` precedes the script and the others follow it. */
export async function readEmbeddedData(id: 'data' | 'later' | 'inspection' | 'journal' = 'data'): Promise<Uint8Array> {
  const element = document.getElementById(id)!;
  const compressed = bytesOf(element.textContent);
  element.remove(); // frees about as much memory as the file's size
  const stream = new Blob([compressed]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** The native decoder of newer browsers is many times faster. */
const { fromBase64 } = Uint8Array as { fromBase64?: (text: string) => Uint8Array<ArrayBuffer> };

function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  if (fromBase64 !== undefined) return fromBase64.call(Uint8Array, base64);
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
  return bytes;
}
