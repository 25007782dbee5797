import { type Hex, keccak256 } from "viem";
import * as z from "zod";
import { isCid } from "./block.ts";
import { utf8 } from "./bytes.ts";
import { canonicalJson } from "./canonical-json.ts";
import { FatalError } from "./errors.ts";

/** Engines by name, with the endings of their programs: WASI preview 1 command modules, and JavaScript in QuickJS. */
const programs = { "wasi-p1": [".wasm"], quickjs: [".js", ".mjs"] } as const;
const engineNames = Object.keys(programs) as (keyof typeof programs)[];

/** An engine that runs programs. */
export type Engine = {
  readonly name: keyof typeof programs;
  /** Exact version: providers agree byte for byte only on the same one. */
  readonly version: string;
};

/**
 * Name of the engine that runs a program.
 *
 * @param file Name of the program's file.
 * @returns Undefined when none does.
 */
export function engineOf(file: string): Engine["name"] | undefined {
  const name = file.toLowerCase();
  return engineNames.find((engine) => programs[engine].some((ending) => name.endsWith(ending)));
}

/** What a run may use. */
export type RunLimits = {
  /** Compute limit, in the engine's units. */
  readonly fuel: number;
  /** Maximum memory of the program. */
  readonly memoryBytes: number;
  /** Maximum size of its output. */
  readonly outputBytes: number;
  /** Maximum run time. It isn't deterministic, so a provider reports a timeout instead of voting for a failure. */
  readonly wallTimeMs: number;
};

/**
 * Fuel that suits a run of so long: a computer that does little else uses it up in about that time. Who asks for more
 * time means more work.
 *
 * @param wallTimeMs Milliseconds, as in {@link RunLimits}.
 * @returns 100 billion units for each minute.
 */
export function fuelFor(wallTimeMs: number): number {
  return Math.ceil((wallTimeMs * 100_000_000) / 60);
}

/**
 * A public file that a package names in place of carrying it, such as an interpreter: whoever runs the package may keep
 * it.
 */
export type SharedFile = {
  /** Of the one raw block that it is, or of the root over its blocks. */
  readonly cid: string;
  /** Length. */
  readonly bytes: number;
};

/** One run of a program among several, each with a memory and an outcome of its own. */
export type Task = {
  /** Arguments after those of the manifest. */
  readonly args: readonly string[];
  /** Name of the file that is standard input, in place of the manifest's. */
  readonly stdin?: string;
};

/** First entry of a package: how its program is run. */
export type Manifest = {
  readonly version: 1;
  readonly engine: Engine;
  /** Name of the file that is the program. */
  readonly program: string;
  /** Arguments after the program's name. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Name of the file that is standard input; empty input when absent. */
  readonly stdin?: string;
  /** Files that don't travel in the package, by name. */
  readonly shared?: Readonly<Record<string, SharedFile>>;
  /**
   * Runs the program once for each; the result is an archive of theirs. The limits are those of all together: each gets
   * its share.
   */
  readonly tasks?: readonly Task[];
  readonly limits: RunLimits;
};

/** Public part of a manifest: what a provider prices before it can see the package. */
export type Requirements = {
  readonly version: 1;
  readonly engine: Engine;
  readonly limits: RunLimits;
};

/** Most tasks of a manifest. */
export const MAX_TASKS = 1_000;
/** Longest file name, bytes. */
export const MAX_FILE_NAME = 255;
/** Most memory that a manifest may ask: the address space of 32-bit wasm. */
export const MAX_MEMORY_BYTES: number = 2 ** 32;
/** Most output that a manifest may ask, bytes. */
export const MAX_OUTPUT_BYTES: number = 2 ** 26;
/** Most bytes of all shared files of a manifest together: as many as a package may have. */
export const MAX_SHARED_BYTES: number = 2 ** 27;
/** Longest wall time that a manifest may ask: seven days. */
export const MAX_WALL_TIME_MS = 604_800_000;

const NAME_SEGMENT = /^[A-Za-z0-9_][A-Za-z0-9._-]{0,99}$/;

/**
 * Tells whether a file name is safe on every system: relative, ASCII, no empty, hidden or parent segments.
 *
 * @param name Segments joined by `/`.
 */
export function isSafeFileName(name: string): boolean {
  return name.length > 0 && name.length <= MAX_FILE_NAME && name.split("/").every((part) => NAME_SEGMENT.test(part));
}

/**
 * Names for files in a package, near to those that people gave them.
 *
 * @param names Of files, without folders.
 * @returns In the same order, each once.
 */
export function safeFileNames(names: readonly string[]): readonly string[] {
  const safe = names.map((name) =>
    name
      .normalize("NFD")
      .replaceAll(/\p{M}/gu, "")
      .replaceAll(/[^\w.-]/g, "_")
      .replace(/^[.-]/, "_")
      .slice(-90),
  );
  return safe.map((name, index) => (safe.indexOf(name) === safe.lastIndexOf(name) ? name : `${index + 1}-${name}`));
}

const text = (length: number) =>
  z
    .string()
    .max(length)
    .refine((value) => value.isWellFormed() && !value.includes("\0"), "must be well-formed and without NUL");
const fileName = z.string().refine(isSafeFileName, "isn't a safe relative file name");
const count = (max: number) => z.int().min(1).max(max);

const engineSchema = z.strictObject({
  name: z.enum(engineNames),
  version: z.string().regex(/^[0-9A-Za-z][0-9A-Za-z.+_-]{0,63}$/),
});
const limitsSchema = z.strictObject({
  fuel: count(Number.MAX_SAFE_INTEGER),
  memoryBytes: count(MAX_MEMORY_BYTES),
  outputBytes: count(MAX_OUTPUT_BYTES),
  wallTimeMs: count(MAX_WALL_TIME_MS),
});

const sharedSchema = z
  .record(fileName, z.strictObject({ cid: z.string().refine(isCid, "isn't a CID"), bytes: count(MAX_SHARED_BYTES) }))
  .refine((files) => Object.keys(files).length > 0, "doesn't name a file")
  .refine(
    (files) => Object.values(files).reduce((sum, { bytes }) => sum + bytes, 0) <= MAX_SHARED_BYTES,
    `names files of more than ${MAX_SHARED_BYTES} bytes`,
  );

/** Schema of {@link Requirements}; unknown members are refused. */
export const requirementsSchema: z.ZodType<Requirements> = z.strictObject({
  version: z.literal(1),
  engine: engineSchema,
  limits: limitsSchema,
});

/** Schema of {@link Manifest}; unknown members are refused. */
export const manifestSchema: z.ZodType<Manifest> = z
  .strictObject({
    version: z.literal(1),
    engine: engineSchema,
    program: fileName,
    args: z.array(text(4_096)).max(256),
    env: z
      .record(z.string().regex(/^[A-Za-z_][A-Za-z0-9_]{0,63}$/), text(4_096))
      .refine((env) => Object.keys(env).length <= 256, "has more than 256 members"),
    stdin: z.exactOptional(fileName),
    shared: z.exactOptional(sharedSchema),
    tasks: z.exactOptional(
      z
        .array(z.strictObject({ args: z.array(text(4_096)).max(256), stdin: z.exactOptional(fileName) }))
        .min(1)
        .max(MAX_TASKS),
    ),
    limits: limitsSchema,
  })
  .readonly();

/**
 * Parses a manifest from outside.
 *
 * @param value JSON value.
 * @throws FatalError `MANIFEST_MALFORMED` naming the members that are wrong.
 */
export function parseManifest(value: unknown): Manifest {
  return parse(manifestSchema, value, "MANIFEST_MALFORMED", "manifest");
}

/**
 * Parses requirements from outside.
 *
 * @param value JSON value.
 * @throws FatalError `REQUIREMENTS_MALFORMED` naming the members that are wrong.
 */
export function parseRequirements(value: unknown): Requirements {
  return parse(requirementsSchema, value, "REQUIREMENTS_MALFORMED", "requirements");
}

function parse<T>(schema: z.ZodType<T>, value: unknown, code: string, what: string): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => `${path.join(".") || what}: ${message}`).join("; ");
  throw new FatalError(code, `The ${what} cannot be read: ${issues}.`, { cause: parsed.error });
}

/**
 * Requirements that a manifest stands for.
 *
 * @param manifest Manifest of a package.
 */
export function requirementsOf({ version, engine, limits }: Manifest): Requirements {
  return { version, engine, limits };
}

/**
 * `requirementsHash` of a request: `keccak256` of the canonical JSON.
 *
 * @param requirements Requirements document.
 */
export function hashRequirements(requirements: Requirements): Hex {
  return keccak256(utf8(canonicalJson(requirements)));
}
