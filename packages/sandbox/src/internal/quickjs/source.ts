/**
 * Returns a source file's bytes without a byte order mark. Returns undefined if it's empty, isn't UTF-8, or contains
 * NUL, which can't be passed to the interpreter.
 */
export function readSource(bytes: Uint8Array): Uint8Array | undefined {
  if (bytes.length === 0 || bytes.includes(0) || !isUtf8(bytes)) return undefined;
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? bytes.subarray(3) : bytes;
}

/** Sets `import.meta.main` in a program that reads it. Its lines keep their numbers. */
export function markAsMain(source: string): string {
  return source.includes("import.meta.main") ? source.replace(/^(#![^\n]*\n)?/, "$&import.meta.main = true;") : source;
}

/** Whether bytes are valid UTF-8. */
export function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return true;
  } catch (error) {
    // Any other error, such as a stack overflow, is host-specific.
    if (!(error instanceof TypeError)) throw error;
    return false;
  }
}

/** Sets `import.meta.url`, `filename` and `dirname` in a module that may read them. Its lines keep their numbers. */
export function addModulePath(source: string, name: string): string {
  if (!source.includes("import.meta")) return source;

  const filename = `/${name}`;
  const dirname = filename.slice(0, filename.lastIndexOf("/")) || "/";
  const meta = JSON.stringify({ url: `file://${encodeURI(filename)}`, filename, dirname });
  return source.replace(/^(#![^\n]*\n)?/, (shebang) => `${shebang}globalThis.Object.assign(import.meta, ${meta});`);
}
