import { ByteReader } from "./bytes.ts";

/** The ID of the function names subsection. */
const FUNCTIONS = 1;

/** Reads a module's function names by index. Missing or damaged names give an empty result. */
export function readFunctionNames(module: Uint8Array): ReadonlyMap<number, string> {
  const names = new Map<number, string>();
  try {
    for (const section of parts(new ByteReader(module, 8))) {
      if (section.id !== 0 || section.content.name() !== "name") continue;
      for (const { id, content } of parts(section.content)) {
        if (id !== FUNCTIONS) continue;
        for (let left = content.u32(); left > 0; left -= 1) names.set(content.u32(), content.name());
      }
    }
  } catch {
    // Names don't affect the run.
  }
  return names;
}

function* parts(reader: ByteReader): Generator<{ readonly id: number; readonly content: ByteReader }> {
  while (!reader.done) {
    const id = reader.byte();
    const size = reader.u32();
    const start = reader.pos;
    reader.skip(size);
    yield { id, content: new ByteReader(reader.bytes, start, reader.pos) };
  }
}
