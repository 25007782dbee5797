import { canonicalJson, FatalError, type Hex } from "@quorate/core/internal";
import type { Program, ProgramDescription } from "@quorate/programs";
import { type EnvelopeSigner, isSignedBy } from "@quorate/wire/internal";
import { type Address, hashTypedData, keccak256, sha256, stringToBytes } from "viem";
import * as z from "zod";
import { addressSchema, hexSchema } from "../common/schemas.ts";

/** A third-party program, signed by its author. It's used like a ready program. */
export type PublishedProgram = Program & {
  readonly author: Address;
  /** The signed file's content, to save or share. */
  readonly file: string;
};

/** The pattern for names of programs and their options. */
export const PROGRAM_NAME: RegExp = /^[a-z][a-z0-9-]{0,39}$/;

const name = z.string().regex(PROGRAM_NAME, "expected lowercase letters, digits and dashes");
const words = (most: number) =>
  z
    .string()
    .min(1)
    .max(most)
    .regex(/^[^\p{Cc}\p{Bidi_Control}]*$/u, "expected one line of plain text");

const descriptionSchema: z.ZodType<ProgramDescription> = z.strictObject({
  name,
  version: z.string().regex(/^\d{1,4}\.\d{1,4}$/, "expected two numbers with a point between them"),
  title: words(60),
  about: words(2_000),
  columns: z
    .array(
      z.strictObject({
        name: words(60),
        about: words(300),
        isOptional: z.exactOptional(z.literal(true)),
        holds: z.exactOptional(z.enum(["text", "name", "period", "address", "number", "integer"])),
        seriesUpTo: z.exactOptional(z.int().min(1).max(1_000)),
      }),
    )
    .max(50),
  options: z
    .array(
      z.strictObject({
        name,
        about: words(300),
        otherwise: z.exactOptional(words(300)),
        comesLater: z.exactOptional(z.enum(["number", "source"])),
        holds: z.exactOptional(z.enum(["number", "columns", "file"])),
      }),
    )
    .max(30),
  formats: z.exactOptional(z.array(z.literal("blt")).max(1)),
  example: z.strictObject({
    file: words(60),
    text: z.string().max(4_000),
    options: z.record(name, z.string().max(300)),
  }),
});

const fileSchema = z.strictObject({
  type: z.literal("quorate-program"),
  description: descriptionSchema,
  /** JavaScript for the `quickjs` engine. */
  source: z.string().min(1).max(1_048_576),
  author: addressSchema,
  signature: hexSchema(65),
});

const types = {
  Program: [
    { name: "name", type: "string" },
    { name: "version", type: "string" },
    { name: "description", type: "bytes32" },
    { name: "source", type: "bytes32" },
  ],
} as const;

/** What the author signs. It's valid on every network. */
function typedData(description: ProgramDescription, source: string) {
  return {
    domain: { name: "Quorate program", version: "1" },
    types,
    primaryType: "Program",
    message: {
      name: description.name,
      version: description.version,
      description: keccak256(stringToBytes(canonicalJson(description))),
      source: sha256(stringToBytes(source)),
    },
  } as const;
}

/**
 * Signs a program, so that others can verify its author.
 *
 * @param source JavaScript for the `quickjs` engine.
 * @param signer The author's externally owned account.
 * @throws FatalError `PROGRAM_MALFORMED`, which names the invalid fields.
 */
export async function signProgram(
  description: ProgramDescription,
  source: string,
  signer: EnvelopeSigner,
): Promise<PublishedProgram> {
  // A ready program's description may serve as a template, but its size is no part of a published one.
  const { maxLines: _, ...own } = description as Partial<Program>;
  const checked = parse(descriptionSchema, own);
  const signature: Hex = await signer.signTypedData(typedData(checked, source));
  const json = { type: "quorate-program", description: checked, source, author: signer.address, signature };
  return readProgram(JSON.stringify(json));
}

/**
 * Parses an untrusted program file, and verifies its signature.
 *
 * @throws FatalError `PROGRAM_MALFORMED` if it's invalid, or isn't signed by the author that it names.
 */
export async function readProgram(text: string): Promise<PublishedProgram> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw malformed("it is not JSON");
  }
  const { description, source, author, signature } = parse(fileSchema, json);
  if (!(await isSignedBy(hashTypedData(typedData(description, source)), signature, author))) {
    throw malformed(`${author} didn't sign it`);
  }
  return {
    ...description,
    sha256: sha256(stringToBytes(source)).slice(2),
    source: async () => source,
    author,
    file: `${JSON.stringify(json)}\n`,
  };
}

function parse<T>(schema: z.ZodType<T, unknown>, value: unknown): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => `${path.map(String).join(".") || "it"}: ${message}`);
  throw malformed(issues.join("; "));
}

function malformed(why: string): FatalError {
  return new FatalError("PROGRAM_MALFORMED", `This program can't be used: ${why}.`);
}
