// docs/reference/sdk-calls.md: `connect` and each method of its connection, from their types and doc comments.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";
import { exportsOf, loadProgram, packedEntries } from "../lib/program.ts";
import { root } from "../lib/workspace.ts";
import { banner, code, inline, joinBlocks, slugify, table } from "./markdown.ts";
import { formatComment } from "./schema.ts";

/** The pages whose code supplies each call's example. */
const GUIDES = ["docs/integrate/sdk.md", "docs/integrate/checks.md"];

type PrintedTable = { readonly call: string; readonly names: readonly string[] };

type Page = {
  readonly checker: ts.TypeChecker;
  readonly guides: string;
  /** The table in which each row was first printed. */
  readonly tables: Map<string, PrintedTable>;
};

const getComment = ({ checker }: Page, symbol: ts.Symbol): string =>
  formatComment(symbol.getDocumentationComment(checker));

const getSignature = ({ checker }: Page, symbol: ts.Symbol): ts.Signature | undefined =>
  checker.getTypeOfSymbol(symbol).getNonNullableType().getCallSignatures()[0];

function getResult({ checker }: Page, signature: ts.Signature): ts.Type {
  const type = signature.getReturnType();
  return checker.getAwaitedType(type) ?? type;
}

/** The members of an object, or of a list's items. Strings and other built-in types have none. */
function listMembers(type: ts.Type): readonly ts.Symbol[] {
  const defined = type.getNonNullableType();
  return (defined.getNumberIndexType() ?? defined)
    .getProperties()
    .filter(({ declarations }) => !declarations?.[0]?.getSourceFile().isDeclarationFile);
}

/** A member's type as the source spells it, without `readonly` and `undefined`. */
function formatType(page: Page, member: ts.Symbol): string {
  if (getSignature(page, member)) return "function";

  const spellings = (member.declarations ?? []).filter(ts.isPropertySignature).map(({ type }) =>
    (type?.getText() ?? "")
      .replace(/ \| undefined$/, "")
      .replace(/^Readonly<(.*)>$/, "$1")
      .replaceAll("readonly ", ""),
  );
  const text = [...new Set(spellings)].filter((each) => !/^(undefined|never)$/.test(each)).join(" | ");
  return text === "" || text.includes("\n") ? "object" : code(text);
}

const isOptional = (member: ts.Symbol): boolean => Boolean(member.flags & ts.SymbolFlags.Optional);

/** The compiler's own order depends on which types it has seen before. */
const compareMembers = (a: ts.Symbol, b: ts.Symbol): number =>
  Number(isOptional(a)) - Number(isOptional(b)) || a.name.localeCompare(b.name, "en");

/** Names the members that an earlier table describes, or those that are missing if they're fewer. */
function renderShared(heading: string, { call, names }: PrintedTable, shared: readonly string[]): string {
  const lead = `${heading}, as for [${code(call)}](#${slugify(call)})`;
  const missing = names.filter((name) => !shared.includes(name));

  if (missing.length >= shared.length) return `${lead}: ${shared.join(", ")}.`;
  return missing.length === 0 ? `${lead}.` : `${lead}, except ${missing.join(", ")}.`;
}

function renderMembers(page: Page, call: string, heading: string, members: readonly ts.Symbol[]): string {
  const rows = members.toSorted(compareMembers).map((member) => {
    const name = code(isOptional(member) ? `${member.name}?` : member.name);
    return [name, formatType(page, member), getComment(page, member)] as const;
  });

  const printed: PrintedTable = { call, names: rows.map(([name]) => name) };
  const byTable = Map.groupBy(rows, (row) => page.tables.get(row.join()) ?? printed);
  const own = byTable.get(printed) ?? [];
  for (const row of own) page.tables.set(row.join(), printed);
  byTable.delete(printed);

  const shared = Array.from(byTable, ([other, same]) =>
    renderShared(
      heading,
      other,
      same.map(([name]) => name),
    ),
  );
  return joinBlocks(table([heading, "Type", "Meaning"], own), ...shared);
}

/** The first statement in the guides that makes a call. */
function renderExample({ guides }: Page, name: string): string {
  const statement = new RegExp(`^(?:const|await|if|console)\\b.*[ .]${name}\\([^]*?\\);(?= //|$)`, "m").exec(guides);
  return statement === null ? "" : `\`\`\`js\n${statement[0]}\n\`\`\``;
}

function renderCall(page: Page, symbol: ts.Symbol): string {
  const signature = getSignature(page, symbol);
  if (signature === undefined) return "";

  const { checker } = page;
  const { name } = symbol;
  const parameters = signature
    .getDeclaration()
    .parameters.map((each) => each.name.getText() + (checker.isOptionalParameter(each) ? "?" : ""));
  const returned = listMembers(getResult(page, signature)).filter((member) => !getSignature(page, member));

  return joinBlocks(
    `## ${name}`,
    code(`${name}(${parameters.join(", ")})`),
    inline(getComment(page, symbol)),
    renderExample(page, name),
    ...signature.parameters.map((each) =>
      renderMembers(page, name, code(each.name), listMembers(checker.getTypeOfSymbol(each))),
    ),
    renderMembers(page, name, "Returns", returned),
  );
}

/** A section for `connect`, and one for each method of what it returns. */
export function renderCalls(checker: ts.TypeChecker, connect: ts.Symbol, guides: string): string {
  const page: Page = { checker, guides, tables: new Map() };
  const signature = getSignature(page, connect);
  if (signature === undefined) throw new Error("connect isn't a function");

  // Other calls share most of runJob's options, which readers look for under its name.
  const rank = ({ name }: ts.Symbol): number => (name === "runJob" ? 0 : 1);
  const methods = listMembers(getResult(page, signature)).toSorted((a, b) => rank(a) - rank(b));
  return joinBlocks(...[connect, ...methods].map((symbol) => renderCall(page, symbol)));
}

/** The reference of the SDK's main calls. */
export function renderSdkCalls(): string {
  const program = loadProgram(packedEntries().map(({ file }) => file));
  const connect = exportsOf(program, join(root, "packages/sdk/src/index.ts")).find(({ name }) => name === "connect");
  if (connect === undefined) throw new Error("The SDK doesn't export connect");

  const guides = GUIDES.map((file) => readFileSync(join(root, file), "utf8")).join("\n");
  return joinBlocks(
    `${banner("the SDK's types and doc comments")}\n# SDK calls`,
    `\`connect\` returns a connection, and everything else here is one of its methods. \`?\` marks an optional member.
An \`Amount\` is a decimal string in tokens, such as \`"12.5"\`, or a bigint of base units. Start with
[the SDK guide](../integrate/sdk.md). For every other export, see *API* on the documentation site.`,
    renderCalls(program.getTypeChecker(), connect.symbol, guides),
  );
}
