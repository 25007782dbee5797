import {
  canonicalJson,
  decodePackage,
  encodePackage,
  FatalError,
  isQuorateError,
  ownFiles,
  type Package,
  parseManifest,
  readJson,
  utf8,
  withDataNote,
} from "@quorate/core/internal";
import { concatHex, encodeAbiParameters, type Hex, keccak256, sha256, stringToHex, zeroHash } from "viem";

/** The file that holds an order's input. It's the program's standard input. */
const ORDER_INPUT_FILE = "input";
/** Maximum size of an order's input, in bytes. */
const MAX_ORDER_INPUT_BYTES = 65_536;
/** Maximum size of an order's result, in bytes. */
export const MAX_ORDER_RESULT_BYTES = 65_536;
/** Maximum parts of a program, counting its manifest and the input. */
const MAX_PROGRAM_PARTS = 16;

/** A part of a program as it's published. The manifest has an empty name. */
export type ProgramFile = { readonly name: string; readonly content: Uint8Array };

/** A program that contracts can order. */
export type OrderProgram = {
  /** The ID that orders name. */
  readonly id: Hex;
  /** `SHA-256 ‖ name` of each part in package order, with zeros as the input's hash. */
  readonly parts: readonly Hex[];
  /** Its package, with an empty input. Shared files may be missing. */
  readonly package: Package;
};

/**
 * Makes a package orderable: its standard input becomes the order's input.
 *
 * @throws FatalError `ORDER_PROGRAM_INVALID`, and those of `encodePackage`.
 */
export function toOrderProgram(given: Package): OrderProgram {
  // A note is sealed anew for each job, so it would never match the published manifest.
  const { manifest, files } = withDataNote(given, undefined);
  const { stdin = ORDER_INPUT_FILE, tasks, limits, shared = {} } = manifest;
  if (stdin !== ORDER_INPUT_FILE) throw invalid(`its standard input is ${stdin}, but that has to be the order's input`);
  if (files.get(ORDER_INPUT_FILE)?.length || Object.hasOwn(shared, ORDER_INPUT_FILE))
    throw invalid(`it has a file called ${ORDER_INPUT_FILE}, a name that's reserved for the order's input`);
  if (tasks !== undefined) throw invalid("it's a batch of tasks");
  if (limits.outputBytes > MAX_ORDER_RESULT_BYTES)
    throw invalid(`its output limit is ${limits.outputBytes} bytes, and the maximum is ${MAX_ORDER_RESULT_BYTES}`);
  const pkg = { manifest: { ...manifest, stdin }, files: new Map(files).set(ORDER_INPUT_FILE, new Uint8Array()) };
  // This rejects what providers couldn't decode.
  encodePackage(pkg);
  const listed = listProgramFiles(pkg);
  if (listed.length > MAX_PROGRAM_PARTS)
    throw invalid(`it has ${listed.length - 2} files, and the maximum is ${MAX_PROGRAM_PARTS - 2}`);
  const parts = listed.map(hashPart);
  return { id: hashParts(parts), parts, package: pkg };
}

/**
 * Returns the package of one order.
 *
 * @throws FatalError `ORDER_INPUT_TOO_LARGE`.
 */
export function withOrderInput(program: Pick<OrderProgram, "package">, input: Uint8Array): Package {
  if (input.length > MAX_ORDER_INPUT_BYTES) {
    throw new FatalError(
      "ORDER_INPUT_TOO_LARGE",
      `The input has ${input.length} bytes, and an order can have ${MAX_ORDER_INPUT_BYTES}. Make it smaller.`,
    );
  }
  const { manifest, files } = program.package;
  return { manifest, files: new Map(files).set(ORDER_INPUT_FILE, input) };
}

/** Lists the parts that `JobOrders.publish` takes. */
export function listProgramFiles(pkg: Package): readonly ProgramFile[] {
  return [
    { name: "", content: utf8(canonicalJson(pkg.manifest)) },
    ...ownFiles(pkg).map((name) => ({ name, content: pkg.files.get(name) as Uint8Array })),
  ];
}

/** Computes the ID of published parts, whether or not they're a valid program. */
export function getProgramId(files: readonly ProgramFile[]): Hex {
  return hashParts(files.map(hashPart));
}

/**
 * Parses untrusted published parts. It accepts only what {@link listProgramFiles} lists, because providers would compute
 * another content hash for anything else.
 *
 * @throws FatalError `ORDER_PROGRAM_INVALID`.
 */
export function parseProgramFiles(published: readonly ProgramFile[]): OrderProgram {
  const [first, ...rest] = published;
  let program: OrderProgram;
  try {
    const manifest = parseManifest(readJson(first?.content ?? new Uint8Array()));
    const files = new Map(rest.map(({ name, content }) => [name, content]));
    program = toOrderProgram(decodePackage(encodePackage({ manifest, files })));
  } catch (cause) {
    if (isQuorateError(cause, "ORDER_PROGRAM_INVALID")) throw cause;
    throw invalid("its parts aren't a valid package", cause);
  }
  if (program.id !== getProgramId(published)) throw invalid("its parts aren't in canonical form");
  return program;
}

function hashPart({ name, content }: ProgramFile): Hex {
  return concatHex([name === ORDER_INPUT_FILE ? zeroHash : sha256(content), stringToHex(name)]);
}

function hashParts(parts: readonly Hex[]): Hex {
  return keccak256(encodeAbiParameters([{ type: "bytes[]" }], [parts]));
}

function invalid(why: string, cause?: unknown): FatalError {
  return new FatalError("ORDER_PROGRAM_INVALID", `Contracts can't order this program: ${why}.`, { cause });
}
