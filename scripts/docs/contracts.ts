// docs/reference/contracts.md: the contracts' interfaces with their NatSpec, from the compiler's syntax tree.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { contractErrors, queryContractErrors } from "@quorate/sdk/internal";
import { orderContractErrors } from "@quorate/sdk/internal/orders";
import solc from "solc";
import { root } from "../lib/workspace.ts";
import { banner, code, findCommonRows, hasRow, inline, joinBlocks, type Row, table } from "./markdown.ts";

type SolidityNode = {
  readonly nodeType: string;
  readonly name: string;
  /** `offset:length:file`, in bytes. */
  readonly src: string;
  readonly documentation?: { readonly text: string };
  readonly visibility?: string;
  readonly body?: { readonly src: string };
  readonly nodes?: readonly SolidityNode[];
};
type Declaration = SolidityNode & { readonly file: string; readonly source: Buffer };

/** These come first on the page. The interfaces that they inherit or call follow. */
const MAIN = ["IJobMarket", "IQueryMarket", "IJobOrders", "IJobOrdersV2", "DrawRegistry", "MarketDirectory"];
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  functions: ["FunctionDefinition", "VariableDeclaration"],
  events: ["EventDefinition"],
  types: ["StructDefinition", "EnumDefinition"],
};

/** A parameter with the same description in this many entries is described once, at the top of the page. */
const MIN_COMMON = 4;
/** The errors whose cause and remedy are in the error reference. */
const EXPLAINED = new Set([contractErrors, queryContractErrors, orderContractErrors].flatMap(Object.keys));

function parse(files: Readonly<Record<string, string>>): readonly Declaration[] {
  const sources = Object.fromEntries(Object.entries(files).map(([file, content]) => [file, { content }]));
  const settings = { stopAfter: "parsing", outputSelection: { "*": { "": ["ast"] } } };
  const output = JSON.parse(solc.compile(JSON.stringify({ language: "Solidity", sources, settings }))) as {
    errors?: readonly { severity: string; formattedMessage: string }[];
    sources: Readonly<Record<string, { ast: SolidityNode }>>;
  };
  const error = output.errors?.find(({ severity }) => severity === "error");
  if (error !== undefined) throw new Error(error.formattedMessage);
  return Object.entries(files).flatMap(([file, text]) =>
    (output.sources[file]?.ast.nodes ?? []).map((node) => ({ ...node, file, source: Buffer.from(text) })),
  );
}

/** A declaration as it is written, without a function's body. */
function getSignature({ src, body, source }: Declaration): string {
  const [start = 0, length = 0] = src.split(":").map(Number);
  const end = body === undefined ? start + length : Number.parseInt(body.src, 10);
  const indent = start - source.lastIndexOf("\n", start) - 1;
  return source
    .toString("utf8", start, end)
    .replaceAll(`\n${" ".repeat(indent)}`, "\n")
    .trim();
}

type NatSpec = {
  readonly prose: readonly string[];
  readonly parameters: readonly Row[];
  readonly returns: readonly string[];
};

function parseNatSpec({ documentation }: SolidityNode): NatSpec {
  const tags = (documentation?.text ?? "")
    .replaceAll(/\{(?:\w+-)?(\w+)\}/g, (_, name: string) => code(name))
    .replaceAll(/\bdocs\/([\w/-]+\.md)/g, "[$1](../$1)")
    .split(/^\s*(?=@)/m)
    .map((part) => /^(?:@(\S+))?\s*(.*)$/s.exec(part.trim()) ?? []);
  const prose = tags
    .filter(([, tag = "notice"]) => tag === "notice" || tag === "dev")
    // A list ends with the first line that ends in a period and isn't followed by another item.
    .flatMap(([, , text = ""]) => text.split(/(?<=\n\s*- .*\.)\n(?!\s*- )/s))
    .map((text) =>
      text
        .split(/\n\s*(?=- )/)
        .map(inline)
        .join("\n"),
    );
  const listTexts = (wanted: string): readonly string[] =>
    tags.filter(([, tag]) => tag === wanted).map(([, , text = ""]) => inline(text));
  const parameters = listTexts("param").map((text) => {
    const [, name = "", description = ""] = /^(\w+)\s*(.*)$/s.exec(text) ?? [];
    return [code(name), description];
  });
  return { prose, parameters, returns: listTexts("return") };
}

function renderDeclaration(node: Declaration, level: number, common: readonly Row[] = []): string {
  const signature = getSignature(node);
  const { prose, parameters, returns } = parseNatSpec(node);

  // A return value's name is optional, so the first word may be part of the sentence.
  const [, declared = ""] = signature.split(/\breturns\b/);
  const values = returns.map((text) =>
    text.replace(/^(\w+) /, (found, name: string) =>
      new RegExp(` ${name}\\s*[,)]`).test(declared) ? `${code(name)}: ` : found,
    ),
  );

  return joinBlocks(
    `${"#".repeat(level)} ${node.name}`,
    `\`\`\`solidity\n${signature}\n\`\`\``,
    ...prose,
    table(
      ["Parameter", "Description"],
      parameters.filter((row) => !hasRow(common, row)),
    ),
    values.length === 0 ? "" : `**Returns** ${values.join(". ")}.`,
  );
}

/** An error's signature, and what the error reference doesn't say: what its parameters mean, or else its cause too. */
function renderError(node: Declaration): Row {
  const signature = inline(getSignature(node))
    .replace(/^error |;$/g, "")
    .replace("( ", "(")
    .replace(" )", ")");
  const { prose, parameters } = parseNatSpec(node);
  // The registries aren't in the error reference, but may have an error with the same name as a market's.
  const isExplained = node.file.includes("/interfaces/") && EXPLAINED.has(node.name);
  const cause = prose.filter((text) => !isExplained || text.includes("`"));
  return [code(signature), [...cause, ...parameters.map(([name, text]) => `${name}: ${text}.`)].join(" ")];
}

const listMembers = ({ nodes = [], file, source }: Declaration): readonly Declaration[] =>
  nodes
    .filter((node) => node.name && !/^(private|internal)$/.test(node.visibility ?? ""))
    .map((node) => ({ ...node, file, source }));

const isBareConstant = ({ nodeType, documentation }: SolidityNode): boolean =>
  nodeType === "VariableDeclaration" && documentation === undefined;

const isError = ({ nodeType }: SolidityNode): boolean => nodeType === "ErrorDefinition";

function renderContract(contract: Declaration, common: readonly Row[]): string {
  const { name, file } = contract;
  const members = listMembers(contract);
  const groups = Object.entries(GROUPS).flatMap(([title, types]) => {
    const found = members.filter(({ nodeType }) => types.includes(nodeType));
    return found.length === 0
      ? []
      : [`### ${name} ${title}`, ...found.map((node) => renderDeclaration(node, 4, common))];
  });
  const errors = members.filter(isError).map(renderError);
  const [header = ""] = getSignature(contract).split(" {");

  return joinBlocks(
    `## ${name}`,
    `${code(header)}, in ${code(file)}.`,
    ...parseNatSpec(contract).prose,
    ...groups,
    errors.length === 0 ? "" : `### ${name} errors`,
    table(["Error ([causes and remedies](errors.md#contract-reverts))", "Notes"], errors),
  );
}

/**
 * The reference of the contracts in these files, of Job.sol, and of the other types and constants that they mention.
 */
export function renderContracts(files: Readonly<Record<string, string>>): string {
  const declarations = parse(files);
  const rank = ({ name }: Declaration): number => (MAIN.includes(name) ? MAIN.indexOf(name) : MAIN.length);
  const definitions = declarations
    .filter(({ nodeType, file }) => nodeType === "ContractDefinition" && !file.includes("/types/"))
    .sort((a, b) => rank(a) - rank(b));
  const entries = definitions.flatMap(listMembers).filter((node) => !isError(node));
  const common = findCommonRows(
    entries.flatMap((node) => parseNatSpec(node).parameters),
    MIN_COMMON,
  );
  const contracts = definitions.map((contract) => renderContract(contract, common));
  const shared = declarations
    .filter(({ nodeType }) => /^(StructDefinition|EnumDefinition|VariableDeclaration)$/.test(nodeType))
    .map((node) => ({ ...node, text: isBareConstant(node) ? getSignature(node) : renderDeclaration(node, 3) }));
  // A set visits what is added while it's iterated, so types that only other types mention are found too.
  const mentioned = new Set([
    ...contracts,
    ...shared.filter(({ file }) => file.endsWith("/Job.sol")).map(({ text }) => text),
  ]);
  for (const mentioning of mentioned)
    for (const { name, text } of shared) if (new RegExp(`\\b${name}\\b`).test(mentioning)) mentioned.add(text);
  const shown = shared.filter(({ text }) => mentioned.has(text));
  const constants = shown.filter(isBareConstant).map(({ text }) => text);

  return joinBlocks(
    `${banner("the NatSpec in contracts/")}\n# Contract reference`,
    `The functions, events, errors and types of the smart contracts. \`JobMarket\` implements \`IJobMarket\`, and
\`QueryMarket\` implements \`IQueryMarket\`. To call them from your own contract, read
[the integration guide](../integrate/contracts.md).`,
    "## Common parameters",
    "These mean the same in every function and event, unless its entry says otherwise.",
    table(["Parameter", "Description"], common),
    ...contracts,
    "## Types and constants",
    `\`\`\`solidity\n${constants.join("\n")}\n\`\`\``,
    ...shown.filter((node) => !isBareConstant(node)).map(({ text }) => text),
  );
}

/** The sources that the reference covers, by path. */
export function readContracts(): Readonly<Record<string, string>> {
  const files = globSync("contracts/{DrawRegistry,MarketDirectory,interfaces/*,types/*}.sol", { cwd: root }).sort();
  return Object.fromEntries(files.map((file) => [file, readFileSync(join(root, file), "utf8")]));
}

/** The trailing comments of a struct's fields, by field name. */
export function readStructComments(file: string, struct: string): Readonly<Record<string, string>> {
  const [body = ""] =
    new RegExp(`^struct ${struct} \\{.*?^\\}`, "ms").exec(readFileSync(join(root, file), "utf8")) ?? [];
  return Object.fromEntries(Array.from(body.matchAll(/(\w+); \/\/ (.*)/g), ([, name = "", text = ""]) => [name, text]));
}
