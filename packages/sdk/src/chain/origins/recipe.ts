import { canonicalJson, FatalError, isSafeFileName, type Manifest, readJson } from "@quorate/core/internal";
import { type Address, type Hex, isAddress } from "viem";
import * as z from "zod";
import { decodeCells, encodeCells, parseSignature } from "./signature.ts";
import { listOwnVariables, ORIGINS_PREFIX } from "./variables.ts";

type FileRecipe = {
  readonly version: 1;
  /** The file's name in the package. Default: `events.csv`, `calls.csv` or `result`. */
  readonly file?: string | undefined;
};

type ChainRecipe = FileRecipe & {
  readonly chainId: number;
  readonly contract: Address;
  /** A final block. Default: the latest one when fetching, and any in a requirement. */
  readonly block?: number | undefined;
  readonly blockHash?: Hex | undefined;
};

/** A contract's events of one kind, as a CSV file. */
export type EventsRecipe = ChainRecipe & {
  readonly kind: "events";
  /** Such as `Transfer(address indexed from, address indexed to, uint256 value)`. The names become columns. */
  readonly event: string;
  /** The first block to include, usually the one that created the contract. Default 0. */
  readonly fromBlock?: number | undefined;
};

/** The results of calling one function of a contract, as a CSV file. */
export type CallsRecipe = ChainRecipe & {
  readonly kind: "calls";
  /** Such as `balanceOf(address account) returns (uint256 balance)`. The names become columns. */
  readonly function: string;
  /** The arguments of each call. Default: one call without any. */
  readonly args?: readonly (readonly (string | number | bigint | boolean)[])[] | undefined;
};

/** The result of an earlier job on the same market. */
export type JobRecipe = FileRecipe & {
  readonly kind: "job";
  readonly jobId: Hex;
  /** Ties the result to the hash that the market settled. Fetching fills it in. */
  readonly resultKey?: Hex | undefined;
};

/** Says where a data file comes from. It never names an RPC endpoint. */
export type OriginRecipe = EventsRecipe | CallsRecipe | JobRecipe;

type Complete<Recipe> = { readonly [Name in keyof Recipe]-?: Exclude<Recipe[Name], undefined> };

/** A recipe with nothing left open, which defines a file's exact bytes. */
export type Origin = Complete<EventsRecipe> | Complete<CallsRecipe> | Complete<JobRecipe>;

/** An origin that is read from a chain's events or state. */
export type ChainOrigin = Exclude<Origin, { readonly kind: "job" }>;

const MAX_ORIGINS = 8;
const MAX_CALLS = 1_000;
/** In characters: the most that a variable holds. */
const PIECE_LENGTH = 4_096;
/** Leaves room in the manifest's 64 KiB. */
const MAX_PIECES = 12;

const toLowerHex = (text: string): Hex => text.toLowerCase() as Hex;
const hash = z
  .string()
  .regex(/^0x[0-9a-fA-F]{64}$/, "expected 0x and 64 hex digits")
  .transform(toLowerHex);
const signature = (kind: "event" | "function") =>
  z
    .string()
    .max(2_000)
    .transform((text, context) => {
      try {
        return parseSignature(kind, text).text;
      } catch (error) {
        context.addIssue((error as SyntaxError).message);
        return z.NEVER;
      }
    });

const fileShape = {
  version: z.literal(1),
  file: z.string().refine(isSafeFileName, "expected a file name of letters, digits, dots and dashes").optional(),
};
const chainShape = {
  ...fileShape,
  chainId: z.int().min(1),
  contract: z
    .string()
    .refine((text): boolean => isAddress(text), "expected an address, in lowercase or with a valid checksum")
    .transform(toLowerHex),
  block: z.int().min(0).optional(),
  blockHash: hash.optional(),
};
const argument = z.union(
  [z.string().max(80), z.int("write it in quotes"), z.bigint(), z.boolean()],
  "write it in quotes",
);

const recipeSchema = z
  .discriminatedUnion("kind", [
    z
      .strictObject({
        ...chainShape,
        kind: z.literal("events"),
        event: signature("event"),
        fromBlock: z.int().min(0).default(0),
      })
      .refine(({ fromBlock, block = fromBlock }) => fromBlock <= block, {
        path: ["fromBlock"],
        error: "it's after block",
      }),
    z
      .strictObject({
        ...chainShape,
        kind: z.literal("calls"),
        function: signature("function"),
        args: z.array(z.array(argument)).min(1).max(MAX_CALLS).default([[]]),
      })
      .transform((recipe, context) => {
        const { inputs } = parseSignature("function", recipe.function);
        const args = recipe.args.map((given, index) => {
          const data = encodeCells(inputs, given.map(String));
          const cells = data && decodeCells(inputs, data);
          if (cells === undefined)
            context.addIssue({ code: "custom", path: ["args", index], message: "they don't fit the function" });
          return cells ?? [];
        });
        return { ...recipe, args };
      }),
    z.strictObject({ ...fileShape, kind: z.literal("job"), jobId: hash, resultKey: hash.optional() }),
  ])
  .refine((recipe) => recipe.kind === "job" || recipe.blockHash === undefined || recipe.block !== undefined, {
    path: ["blockHash"],
    error: "add the block's number as block",
  });

/**
 * Validates a recipe, and gives it its canonical spelling.
 *
 * @throws FatalError `ORIGIN_INVALID`, which names the first invalid member.
 */
export function parseOriginRecipe(value: unknown): OriginRecipe {
  const { data, error } = recipeSchema.safeParse(value);
  if (data !== undefined) return data;
  const [{ path, message }] = error.issues as [z.core.$ZodIssue];
  throw invalidOrigin(`${path.length === 0 ? "" : `${path.join(".")}: `}${message}`, error);
}

/**
 * Validates the recipes of one job, gives each its file name, and sorts them by it.
 *
 * @throws FatalError `ORIGIN_INVALID`
 */
export function parseJobRecipes(values: readonly unknown[]): readonly (OriginRecipe & { readonly file: string })[] {
  if (values.length > MAX_ORIGINS) throw invalidOrigin(`a job can have at most ${MAX_ORIGINS}`);
  const recipes = values.map(parseOriginRecipe).map((recipe) => ({ ...recipe, file: getFileName(recipe) }));
  if (new Set(recipes.map(({ file }) => file)).size < recipes.length)
    throw invalidOrigin("two of them make the same file, so give one another name as file");
  return recipes.sort((a, b) => (a.file < b.file ? -1 : 1));
}

/** The name of the file that a job makes from a recipe. */
export function getFileName({ kind, file }: OriginRecipe): string {
  return file ?? (kind === "job" ? "result" : `${kind}.csv`);
}

/**
 * Encodes a job's origins as environment variables of its manifest.
 *
 * @throws FatalError `ORIGIN_INVALID`
 */
export function encodeOrigins(origins: readonly Origin[]): Manifest["env"] {
  if (origins.length === 0) return {};
  const pieces = canonicalJson(parseJobRecipes(origins)).match(new RegExp(`.{1,${PIECE_LENGTH}}`, "g")) ?? [];
  if (pieces.length > MAX_PIECES)
    throw invalidOrigin(`a job's recipes can have ${MAX_PIECES * PIECE_LENGTH} characters, so make fewer calls`);
  return Object.fromEntries(pieces.map((piece, index) => [`${ORIGINS_PREFIX}${index}`, piece]));
}

/**
 * Reads the origins that an untrusted manifest claims. It accepts only what {@link encodeOrigins} writes.
 *
 * @returns `newer` if a recipe has a later version, and `malformed` for anything else that can't be read.
 */
export function decodeOrigins(manifest: Pick<Manifest, "env">): readonly Origin[] | "newer" | "malformed" {
  const { env } = manifest;
  const count = Object.keys(env).length - listOwnVariables(manifest).length;
  if (count === 0) return [];
  const names = Array.from({ length: count }, (_, index) => `${ORIGINS_PREFIX}${index}`);
  try {
    const list = readJson(names.map((name) => env[name]).join("")) as readonly { readonly version: number }[];
    if (list.some(({ version }) => Number.isInteger(version) && version > 1)) return "newer";
    const origins = parseJobRecipes(list) as readonly Origin[];
    const isPinned = origins.every((each) => (each.kind === "job" ? each.resultKey : each.blockHash) !== undefined);
    const encoded = encodeOrigins(origins);
    const isCanonical = Object.keys(encoded).length === count && names.every((name) => encoded[name] === env[name]);
    return isPinned && isCanonical ? origins : "malformed";
  } catch {
    return "malformed";
  }
}

/** Whether an origin has everything that a parsed recipe states. */
export function matchesRecipe(origin: Origin, recipe: OriginRecipe): boolean {
  return Object.entries(recipe).every(
    ([name, value]) => value === undefined || JSON.stringify(value) === JSON.stringify(Reflect.get(origin, name)),
  );
}

export function invalidOrigin(why: string, cause?: unknown): FatalError {
  return new FatalError("ORIGIN_INVALID", `The origin's recipe can't be used: ${why}.`, { cause });
}

/**
 * Rejects a recipe whose block would be chosen anew by each call.
 *
 * @param what - What can't be continued with other data, such as `A batch`.
 * @throws FatalError `ORIGIN_INVALID`
 */
export function requireOriginBlocks(recipes: readonly OriginRecipe[], what: string): void {
  if (recipes.map(parseOriginRecipe).some((recipe) => recipe.kind !== "job" && recipe.block === undefined))
    throw new FatalError("ORIGIN_INVALID", `${what} needs the same data each time. Add a final block to the recipe.`);
}
