/** Builds modules byte by byte, for cases that the text format can't express. */

/** Unsigned LEB128. */
export function leb(value: number): readonly number[] {
  return value < 0x80 ? [value] : [(value % 0x80) | 0x80, ...leb(Math.floor(value / 0x80))];
}

/** A name with its length. */
export function name(text: string): readonly number[] {
  const bytes = new TextEncoder().encode(text);
  return [...leb(bytes.length), ...bytes];
}

/** A section. */
export function section(id: number, content: readonly number[]): readonly number[] {
  return [id, ...leb(content.length), ...content];
}

/** A module with these sections, after a type section with one empty function type. */
export function binaryModule(...sections: readonly (readonly number[])[]): Uint8Array {
  return Uint8Array.from(
    [0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00, 0x01, 0x04, 0x01, 0x60, 0x00, 0x00].concat(...sections),
  );
}

/** A no-op command with this many exports. */
export function exportsModule(count: number): Uint8Array {
  const others = Array.from({ length: count - 2 }, (_, index) => [...name(`e${index}`), 0, 0]);
  const exports = [...leb(count), ...name("memory"), 2, 0, ...name("_start"), 0, 0].concat(...others);
  return binaryModule([3, 2, 1, 0, 5, 3, 1, 0, 1], section(7, exports), [10, 4, 1, 2, 0, 0x0b]);
}

/** A module that imports a name of the maximum length. */
export function longImportModule(): Uint8Array {
  const long = name("\u0001".repeat(100_000));
  return binaryModule(section(2, [1, ...long, ...long, 0, 0]));
}
