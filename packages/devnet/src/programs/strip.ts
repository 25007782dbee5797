/** Removes a WebAssembly module's custom sections: names and debug information, which no engine needs. */
export function stripCustomSections(module: Uint8Array): Uint8Array {
  const kept: Uint8Array[] = [module.subarray(0, 8)];
  let offset = 8;
  while (offset < module.length) {
    const start = offset;
    const id = module[offset++];
    let size = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = module[offset++];
      if (byte === undefined || shift > 28) throw new RangeError("The module ends within a section.");
      size += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) break;
    }
    offset += size;
    if (offset > module.length) throw new RangeError("The module ends within a section.");
    if (id !== 0) kept.push(module.subarray(start, offset));
  }
  return new Uint8Array(Buffer.concat(kept));
}
