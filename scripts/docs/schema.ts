// A zod schema as JSON Schema and as a table. The schema gives types, limits and defaults. The doc comments of the
// TypeScript type that it parses to give the descriptions, so editors and the reference show the same words.
import { join } from "node:path";
import ts from "typescript";
import * as z from "zod";
import { prettyJson } from "../lib/check.ts";
import { exportsOf, loadProgram, packedEntries } from "../lib/program.ts";
import { root } from "../lib/workspace.ts";
import { code } from "./markdown.ts";

/** The parts of JSON Schema that are read here. */
export type JsonSchema = {
  type?: string;
  description?: string;
  default?: unknown;
  const?: unknown;
  enum?: readonly unknown[];
  format?: string;
  pattern?: string;
  minimum?: number;
  maximum?: number;
  properties?: Record<string, JsonSchema>;
  required?: readonly string[];
  propertyNames?: JsonSchema;
  additionalProperties?: JsonSchema | boolean;
  items?: JsonSchema;
  anyOf?: readonly JsonSchema[];
  oneOf?: readonly JsonSchema[];
};

/** A member of an object at any depth. `[]` in its path stands for any item, and `*` for any key. */
export type Member = { readonly path: string; readonly schema: JsonSchema; readonly isRequired: boolean };

const getProgram = (): ts.Program => loadProgram(packedEntries().map(({ file }) => file));

/** Amounts are decimal strings in JSON. */
const copyAsJson = (value: unknown): unknown => JSON.parse(prettyJson(value));

/** The doc comment of a symbol as Markdown. */
function getDocComment(symbol: ts.Symbol): string {
  return formatComment(symbol.getDocumentationComment(getProgram().getTypeChecker()));
}

/** Text of a doc comment or tag, with `{@link Name}` as inline code. */
export function formatComment(parts: readonly ts.SymbolDisplayPart[]): string {
  return ts.displayPartsToString([...parts]).replaceAll(/\{@link ([^}\s]+)\s*\}/g, (_, name: string) => code(name));
}

function findType(packageName: string, name: string): ts.Type {
  const program = getProgram();
  const found = program
    .getSourceFiles()
    .filter(({ fileName }) => fileName.startsWith(join(root, "packages", packageName, "src")))
    .flatMap(({ fileName }) => exportsOf(program, fileName))
    .find((each) => each.name === name);
  if (found === undefined) throw new Error(`packages/${packageName} has no type ${name}`);
  const checker = program.getTypeChecker();
  const type = checker.getDeclaredTypeOfSymbol(found.symbol);
  // A generic type stands for the union of all its variants.
  return checker.getBaseConstraintOfType(type) ?? type;
}

/** Copies the doc comments of a type's members into the schema. */
function addDescriptions(schema: JsonSchema, type: ts.Type): void {
  const checker = getProgram().getTypeChecker();
  for (const variant of schema.anyOf ?? schema.oneOf ?? []) addDescriptions(variant, type);
  const types = type.isUnion() ? type.types : [type];
  const fitsTags = (candidate: ts.Type): boolean =>
    Object.entries(schema.properties ?? {}).every(([name, member]) => {
      const symbol = candidate.getProperty(name);
      const tag = symbol && checker.getTypeOfSymbol(symbol);
      return !tag?.isStringLiteral() || tag.value === member.const;
    });
  for (const candidate of types.filter(fitsTags)) {
    for (const [name, member] of Object.entries(schema.properties ?? {})) {
      const symbol = candidate.getProperty(name);
      if (symbol === undefined) continue;
      const description = getDocComment(symbol).replaceAll(/\s+/g, " ");
      if (description !== "") member.description ??= description;
      addDescriptions(member, checker.getTypeOfSymbol(symbol));
    }
    const element = schema.items ?? schema.additionalProperties;
    const [index] = checker.getIndexInfosOfType(candidate);
    if (typeof element === "object" && index !== undefined) addDescriptions(element, index.type);
  }
}

/**
 * The JSON that a schema accepts.
 *
 * @param type - The package and the name of the exported type whose members' doc comments describe it.
 */
export function toJsonSchema(schema: z.ZodType, type?: readonly [packageName: string, name: string]): JsonSchema {
  const { $schema: _, ...json } = z.toJSONSchema(schema, {
    io: "input",
    unrepresentable: "any",
    override({ zodSchema, jsonSchema }) {
      // zod drops the default of a schema that transforms its input.
      if (zodSchema instanceof z.ZodDefault) jsonSchema.default = copyAsJson(zodSchema.def.defaultValue);
    },
  });
  // A schema that occurs twice is one object, but gets two descriptions.
  const copy = copyAsJson(json) as JsonSchema;
  if (type !== undefined) addDescriptions(copy, findType(...type));
  return copy;
}

/** Lists the members of an object, each followed by its own members. */
export function listMembers(schema: JsonSchema, path = ""): readonly Member[] {
  const prefix = path === "" ? "" : `${path}.`;
  const defaults = (schema.default ?? {}) as Readonly<Record<string, unknown>>;
  return [
    ...Object.entries(schema.properties ?? {}).flatMap(([name, own]) => {
      const member = { default: defaults[name], ...own };
      const isRequired = schema.required?.includes(name) === true;
      return [{ path: prefix + name, schema: member, isRequired }, ...listMembers(member, prefix + name)];
    }),
    ...(schema.items ? listMembers(schema.items, `${path}[]`) : []),
    ...(typeof schema.additionalProperties === "object" ? listMembers(schema.additionalProperties, `${prefix}*`) : []),
  ];
}

const STRINGS: readonly (readonly [RegExp, string])[] = [
  [/^\^0x\[0-9a-fA-F\]\{40\}/, "address"],
  [/^\^0x.*\{(32|64)\}\$$/, "32 bytes in hex"],
  [/^\^0x/, "hex"],
  [/^\^(\(0\|\[1-9\]|\\d)/, "decimal string"],
  [/\[A-Za-z0-9\+\/\]\{4\}/, "base64"],
];

/** A schema's type in a few words. */
export function formatType(schema: JsonSchema): string {
  const variants = schema.anyOf ?? schema.oneOf;
  // What JSON can't express, such as a bigint, has an empty schema.
  if (variants) return [...new Set(variants.map(formatType))].filter((each) => each !== "any").join(" or ");
  const values = schema.const === undefined ? schema.enum : [schema.const];
  if (values) return values.map((value) => code(JSON.stringify(value))).join(" or ");
  const { type = "any", items, additionalProperties, minimum, maximum = Number.POSITIVE_INFINITY } = schema;
  if (type === "string")
    return schema.format === "uri" ? "URL" : (STRINGS.find(([form]) => form.test(schema.pattern ?? ""))?.[1] ?? type);
  if (type === "array" && items) return `array of ${formatType(items)}`;
  if (typeof additionalProperties === "object" && !schema.properties) {
    const value = formatType(additionalProperties);
    return value === "any" ? type : `map from ${formatType(schema.propertyNames ?? {})} to ${value}`;
  }
  return minimum !== undefined && maximum < 1e9 ? `${type}, ${minimum} to ${maximum}` : type;
}
