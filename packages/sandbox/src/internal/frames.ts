import type { Manifest } from "@quorate/core/internal";
import type { EngineResult } from "./engine.ts";
import type { PackageWithHeadroom } from "./headroom.ts";
import type { ModuleWithImage } from "./wasm/memory-image.ts";

/**
 * The protocol between the parent and the process that runs a program. A frame is the header length, the body length, a
 * JSON header and the body. The parent sends the manifest and files. The child sends the byte {@link READY}, then the
 * result.
 */

/** Sent by the child once it has loaded everything. */
export const READY = 0x52;

/** The size of a frame's two length fields. */
export const PREFIX_BYTES = 8;

/** Enough for a project's trace. The names, manifest and diagnostics need far less. */
export const MAX_HEADER_BYTES = 16_777_216;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function frame(header: unknown, bodies: readonly Uint8Array[]): Uint8Array[] {
  const text = encoder.encode(JSON.stringify(header));
  const prefix = new Uint8Array(PREFIX_BYTES);
  const lengths = new DataView(prefix.buffer);
  lengths.setUint32(0, text.length, true);
  lengths.setUint32(
    4,
    bodies.reduce((sum, body) => sum + body.length, 0),
    true,
  );
  return [prefix, text, ...bodies];
}

/** Reads a frame's total length from its first {@link PREFIX_BYTES} bytes. */
export function frameLength(bytes: Uint8Array): number {
  const lengths = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return PREFIX_BYTES + lengths.getUint32(0, true) + lengths.getUint32(4, true);
}

/** Reads the offset of a frame's body from its first {@link PREFIX_BYTES} bytes. */
export function bodyStart(bytes: Uint8Array): number {
  return PREFIX_BYTES + new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(0, true);
}

/** Splits a frame into header and body. */
function split(bytes: Uint8Array): { header: unknown; body: Uint8Array } {
  if (bytes.length < PREFIX_BYTES || bytes.length !== frameLength(bytes)) throw new Error("a frame is cut short");
  const end = bodyStart(bytes);
  if (end - PREFIX_BYTES > MAX_HEADER_BYTES) throw new Error("a header is too long");
  return { header: JSON.parse(decoder.decode(bytes.subarray(PREFIX_BYTES, end))), body: bytes.subarray(end) };
}

/** Caching information that the child gets with the package. */
type ProgramNotes = {
  /** The program's SHA-256 in hex, if the child has it instrumented from a file that the parent opened. */
  readonly metered?: string | undefined;
  /** Whether the parent wants the instrumented program back. */
  readonly keeps?: boolean;
};

/** Encodes the child's input. */
export function encodeInput(
  { manifest, files, statedLimits, traces, timeShift }: PackageWithHeadroom,
  { metered, keeps = false }: ProgramNotes = {},
): Uint8Array[] {
  const entries = [...files];
  return frame(
    {
      manifest,
      statedLimits,
      files: entries.map(([name, bytes]) => [name, bytes.length]),
      metered,
      keeps,
      traces,
      timeShift,
    },
    [...entries.map(([, bytes]) => bytes)],
  );
}

/** Decodes the output of {@link encodeInput}. The parent is trusted. */
export function decodeInput(bytes: Uint8Array): PackageWithHeadroom & ProgramNotes {
  const { header, body } = split(bytes);
  type Header = { manifest: Manifest; files: [string, number][] } & ProgramNotes;
  const { files, ...rest } = header as Header;
  let offset = 0;
  return {
    ...rest,
    files: new Map(
      files.map(([name, length]) => {
        offset += length;
        return [name, body.subarray(offset - length, offset)];
      }),
    ),
  };
}

/** The header of an instrumented program. Its code and memory segments follow. */
export type MeteredHeader = {
  readonly kind: "metered";
  /** Length of the code. */
  readonly code: number;
  /** Address and length of each part. */
  readonly memory: readonly (readonly [at: number, length: number])[];
};

/** Encodes the instrumented program. The child sends it first, before any untrusted code has run. */
export function encodeMetered({ code, memory }: ModuleWithImage): Uint8Array[] {
  const parts = memory.map(({ at, bytes }) => [at, bytes.length] as const);
  const header: MeteredHeader = { kind: "metered", code: code.length, memory: parts };
  return frame(header, [code, ...memory.map(({ bytes }) => bytes)]);
}

/**
 * Whether the child's first frame is from {@link encodeMetered}. Otherwise it's a result, because the program can't
 * start.
 */
export function isMetered(bytes: Uint8Array): boolean {
  try {
    return (split(bytes).header as { kind: string }).kind === "metered";
  } catch {
    return false;
  }
}

/** Encodes the child's result. */
export function encodeResult(result: EngineResult): Uint8Array[] {
  const { output, ...rest } = result.kind === "ok" ? result : { ...result, output: new Uint8Array(0) };
  return frame(rest, [output]);
}

const FAILURE_CAUSES = [
  "NonZeroExit",
  "Trap",
  "FuelExhausted",
  "MemoryExceeded",
  "OutputExceeded",
  "ProgramInvalid",
] as const;
const OBSERVATIONS = ["clock", "dataAlias", "parentFolder", "scratchFiles"] as const;
const REPORT_CODES = ["HostFailure", "EngineUnavailable", "PackageUnavailable"] as const;

/**
 * Decodes the child's result. The child may be compromised, so everything is validated.
 *
 * @param bytes Everything after {@link READY}.
 * @throws {Error} If it isn't a valid result.
 */
export function decodeResult(bytes: Uint8Array, outputLimit: number): EngineResult {
  const { header, body } = split(bytes);
  if (typeof header !== "object" || header === null) throw new Error("the result is no object");
  const fields = header as Record<string, unknown>;
  const count = (value: unknown): number => {
    if (typeof value !== "number" || !Number.isSafeInteger(value) || value < 0) throw new Error("a count is wrong");
    return value;
  };
  const text = (value: unknown): string => {
    if (typeof value !== "string") throw new Error("a text is missing");
    return value;
  };
  const member = <T extends string>(value: unknown, known: readonly T[]): T => {
    const found = known.find((name) => name === value);
    if (found === undefined) throw new Error("a code is unknown");
    return found;
  };
  const amounts = ({ fuel, memoryBytes, outputBytes }: Record<string, unknown>) => ({
    fuel: count(fuel),
    memoryBytes: count(memoryBytes),
    outputBytes: count(outputBytes),
  });
  const needed = fields.needs as Record<string, unknown> | undefined;
  const needs = needed ? { needs: { ...amounts(needed), dependsOnLimits: needed.dependsOnLimits !== false } } : {};
  const usage = amounts((fields.usage ?? {}) as Record<string, unknown>);
  const opened = {
    ...(Array.isArray(fields.openedFiles) && { openedFiles: fields.openedFiles.map(text) }),
    ...(Array.isArray(fields.trace) && { trace: fields.trace.map(text) }),
    ...(Array.isArray(fields.observed) && { observed: fields.observed.map((each) => member(each, OBSERVATIONS)) }),
  };
  switch (fields.kind) {
    case "ok": {
      if (body.length > outputLimit || body.length !== usage.outputBytes) throw new Error("the output is too long");
      const output = new Uint8Array(body);
      const result = { kind: "ok", output, ...needs, usage, diagnostics: text(fields.diagnostics) } as const;
      return {
        ...result,
        ...opened,
        ...(fields.wasRefusedMemory === true && { wasRefusedMemory: true }),
      };
    }
    case "failed": {
      const cause = member(fields.cause, FAILURE_CAUSES);
      const exitCode = count(fields.exitCode);
      if (exitCode > 0xffff_ffff || (cause === "NonZeroExit") !== exitCode > 0)
        throw new Error("the exit code is wrong");
      return { kind: "failed", cause, exitCode, ...needs, usage, diagnostics: text(fields.diagnostics), ...opened };
    }
    case "report": {
      const code = member(fields.code, REPORT_CODES);
      const result = { kind: "report", code, detail: text(fields.detail), usage } as const;
      return fields.isStackOverflow === true ? { ...result, isStackOverflow: true } : result;
    }
    default:
      throw new Error("the kind is unknown");
  }
}
