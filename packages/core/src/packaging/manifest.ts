import { type Hex, keccak256 } from "viem";
import * as z from "zod";
import { utf8 } from "../bytes.ts";
import { FatalError } from "../errors.ts";
import { canonicalJson } from "../parsing/canonical-json.ts";
import { isCid } from "./block.ts";

/** Engines and their programs' file extensions: WASI preview 1 command modules, and JavaScript in QuickJS. */
const programs = { "wasi-p1": [".wasm"], quickjs: [".js", ".mjs"] } as const;
const engineNames = Object.keys(programs) as (keyof typeof programs)[];

/** An engine that runs programs. */
export type Engine = {
  /** `wasi-p1` runs WebAssembly, and `quickjs` runs JavaScript. */
  readonly name: keyof typeof programs;
  /** Exact version: providers agree byte for byte only on the same one. */
  readonly version: string;
};

/** Returns the engine that runs a file, by its extension. Undefined if none does. */
export function engineOf(file: string): Engine["name"] | undefined {
  const name = file.toLowerCase();
  return engineNames.find((engine) => programs[engine].some((ending) => name.endsWith(ending)));
}

/** What a run may use. */
export type RunLimits = {
  /** Compute limit, in the engine's units. */
  readonly fuel: number;
  /** Maximum memory of the program, in bytes. */
  readonly memoryBytes: number;
  /** Maximum size of its output, in bytes. */
  readonly outputBytes: number;
  /** Maximum run time. It isn't deterministic, so a provider reports a timeout instead of voting for a failure. */
  readonly wallTimeMs: number;
};

/**
 * Returns the fuel for a time limit: 100 billion units a minute. Programs use 4 to 11 billion a second on a current
 * server, so the fuel ends first even at a provider that is slower or busy.
 */
export function fuelFor(wallTimeMs: number): number {
  return Math.ceil((wallTimeMs * 100_000_000) / 60);
}

/** A public file, such as an interpreter, that a package references instead of including. Providers may cache it. */
export type SharedFile = {
  /** The CID of its only raw block, or of its root. */
  readonly cid: string;
  /** Size in bytes. */
  readonly bytes: number;
};

/** One of several runs of a program, each with its own memory and outcome. */
export type Task = {
  /** Appended to the manifest's arguments. */
  readonly args: readonly string[];
  /** The file to use as standard input, instead of the manifest's. */
  readonly stdin?: string;
};

/** A package's first entry, which says how to run its program. */
export type Manifest = {
  readonly version: 1;
  readonly engine: Engine;
  /** The program's file name. */
  readonly program: string;
  /** Arguments after the program's name. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The file to use as standard input. Default: empty input. */
  readonly stdin?: string;
  /** Files that the package references instead of including, by name. */
  readonly shared?: Readonly<Record<string, SharedFile>>;
  /**
   * Runs the program once per task, and returns an archive of the results. The limits are totals, divided among the
   * tasks.
   */
  readonly tasks?: readonly Task[];
  readonly limits: RunLimits;
};

/** Public part of a manifest: what a provider prices before it can see the package. */
export type Requirements = {
  /** The format's version. */
  readonly version: 1;
  /** The sandbox engine that runs the program. */
  readonly engine: Engine;
  /** The run's resource limits. */
  readonly limits: RunLimits;
};

/** Maximum tasks per manifest. */
export const MAX_TASKS = 1_000;
/** Maximum length of a file name, in bytes. */
export const MAX_FILE_NAME = 255;
/** Maximum memory limit: the address space of 32-bit WebAssembly. */
export const MAX_MEMORY_BYTES: number = 2 ** 32;
/** Maximum output limit. */
export const MAX_OUTPUT_BYTES: number = 2 ** 26;
/** Maximum total size of a manifest's shared files, the same as for a package. */
const MAX_SHARED_BYTES: number = 2 ** 27;
/** Maximum time limit: seven days. */
export const MAX_WALL_TIME_MS = 604_800_000;

const NAME_SEGMENT = /^[A-Za-z0-9_][A-Za-z0-9._-]{0,99}$/;

/**
 * Checks whether a `/`-separated file name is safe on every system: relative, ASCII, and without empty, hidden or
 * parent segments.
 */
export function isSafeFileName(name: string): boolean {
  return name.length > 0 && name.length <= MAX_FILE_NAME && name.split("/").every((part) => NAME_SEGMENT.test(part));
}

/** Converts base names into safe, unique file names that stay close to the originals, in the same order. */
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

/** Schema of {@link Requirements}. It rejects unknown fields. */
export const requirementsSchema: z.ZodType<Requirements> = z.strictObject({
  version: z.literal(1),
  engine: engineSchema,
  limits: limitsSchema,
});

/** Schema of {@link Manifest}. It rejects unknown fields. */
const manifestSchema: z.ZodType<Manifest> = z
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
 * Parses an untrusted manifest.
 *
 * @throws FatalError `MANIFEST_MALFORMED`, naming the invalid fields.
 */
export function parseManifest(value: unknown): Manifest {
  return parse(manifestSchema, value, "MANIFEST_MALFORMED", "manifest");
}

function parse<T>(schema: z.ZodType<T>, value: unknown, code: string, what: string): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => `${path.join(".") || what}: ${message}`).join("; ");
  throw new FatalError(code, `The ${what} cannot be read: ${issues}.`, { cause: parsed.error });
}

/** Extracts the public requirements from a manifest. */
export function requirementsOf({ version, engine, limits }: Manifest): Requirements {
  return { version, engine, limits };
}

/** Computes a request's `requirementsHash`: `keccak256` of the canonical JSON. */
export function hashRequirements(requirements: Requirements): Hex {
  return keccak256(utf8(canonicalJson(requirements)));
}
