// Finds mutations in the compiler's syntax tree and writes one source that contains them all. A mutant is active while
// `block.coinbase` equals its number, so one compilation serves hundreds.
import { type Output, runCompiler, type Sources } from "./solidity.ts";

/** A deliberate fault: a span of a file that is replaced by `text` while the mutant is active. */
export type Mutant = {
  readonly file: string;
  readonly line: number;
  /** Function that it is in, as `JobMarket.commit`. */
  readonly scope: string;
  /** As `a < b → a <= b`. */
  readonly change: string;
  readonly form: keyof typeof FORMS;
  readonly start: number;
  readonly end: number;
  readonly text: string;
};

/** Operators that replace each other, in Solidity and in assembly. */
const PAIRS = [
  "< <=",
  "< >=",
  "> >=",
  "> <=",
  "== !=",
  "+ -",
  "* /",
  "% *",
  "<< >>",
  "& |",
  "^ &",
  "&& ||",
  "++ --",
  "+= -=",
  "|= &=",
  "+= =",
  "-= =",
  "|= =",
  "&= =",
  "add sub",
  "mul div",
  "shl shr",
  "and or",
  "xor and",
  "lt gt",
].map((pair) => pair.split(" "));
const replacements = (name: string): readonly string[] =>
  PAIRS.flatMap(([a = "", b = ""]) => {
    if (a === name) return [b];
    const isReversible = a !== "=" && b !== "=";
    return b === name && isReversible ? [a] : [];
  });

/** A different value of each type, for return values, events and error arguments. */
const OTHER: readonly (readonly [type: RegExp, before: string, after: string])[] = [
  [/^t_bool/, "!(", ")"],
  [/^t_uint/, "(", ") ^ 1"],
  [/^t_bytes\d/, "~(", ")"],
  [/^t_address/, "address(~uint160(", "))"],
];

/** The code that wraps the original to make it switchable. */
const FORMS = {
  expression: (on: number, text: string) => [`(block.coinbase == address(${on}) ? (${text}) : (`, "))"],
  // Has its own `else`, so that it can't capture that of an enclosing `if`.
  statement: (on: number) => [`if (block.coinbase == address(${on})) {} else { `, " }"],
  "assembly expression": (on: number, text: string, plain: string) => [
    `xor(mul(eq(coinbase(), ${on}), xor(${plain}, ${text})), `,
    ")",
  ],
  "assembly statement": (on: number) => [`if sub(coinbase(), ${on}) { `, " }"],
} as const;

const STATEMENT = /^(ExpressionStatement|EmitStatement|RevertStatement|TryStatement|Return|Continue|Break)$/;
/** Assembly that must not be evaluated twice. */
const IMPURE = /\b(\w*call|create2?|log\d|[mst]store8?)\(/;

// biome-ignore lint/suspicious/noExplicitAny: the compiler's tree has a hundred kinds of nodes, of which a few parts are read
type Node = any;
const getType = (node: Node): string => node?.typeDescriptions?.typeIdentifier ?? "";
const getSpan = ({ src }: Node): readonly [start: number, end: number] => {
  const [start, length] = src.split(":").map(Number);
  return [start, start + length];
};

/** A file's mutants, outermost first. */
function findInFile(file: string, bytes: Buffer, tree: Node): readonly Mutant[] {
  const mutants: Mutant[] = [];
  const code = (node: Node): string => bytes.subarray(...getSpan(node)).toString();

  const visit = (node: Node, parent: Node, next: Node, scope: string): void => {
    const { nodeType, operator = "" } = node;
    const isAssembly = nodeType.startsWith("Yul");
    const replace = (text: string, kind: "expression" | "statement" = "expression"): void => {
      const form = isAssembly ? (`assembly ${kind}` as const) : kind;
      const [start, end] = getSpan(node);
      // A bare number or name is too vague.
      const where = /(Literal|Identifier)$/.test(nodeType) ? ` in ${code(parent)}` : "";
      const change = `${code(node)} → ${text || "nothing"}${where}`.replace(/\s+/g, " ").slice(0, 200);
      const line = bytes.subarray(0, start).toString().split("\n").length;
      const semicolon = form === "statement" && bytes[end] === 0x3b ? 1 : 0;
      mutants.push({ file, line, scope, change, form, start, end: end + semicolon, text });
    };

    // Mutating a loop header is uninformative: it just loops forever.
    const isHead = parent?.nodeType.endsWith("ForStatement") || next?.nodeType.endsWith("ForLoop");
    const isStatement = STATEMENT.test(nodeType) && !(nodeType === "Return" && node.expression);
    if ((isStatement || /^Yul(ExpressionStatement|Assignment)$/.test(nodeType)) && !isHead) replace("", "statement");
    if (parent?.condition === node && /^(IfStatement|Conditional|YulIf)$/.test(parent.nodeType)) {
      for (const text of isAssembly ? ["0", "1"] : ["false", "true"]) replace(text);
    }

    const isNumber = getType(node).startsWith("t_rational");
    const a = node.leftExpression ?? node.leftHandSide ?? node.subExpression;
    const b = node.rightExpression ?? node.rightHandSide;
    if (a && !isNumber && !next?.nodeType.endsWith("ForStatement")) {
      for (const other of replacements(operator)) replace(b ? `${code(a)} ${other} ${code(b)}` : `${other}${code(a)}`);
      if (/^(!|~|&&|\|\|)$/.test(operator)) for (const part of [a, b]) if (part) replace(code(part));
    }
    if (nodeType === "YulFunctionCall" && !IMPURE.test(code(node))) {
      const { name } = node.functionName;
      for (const other of replacements(name)) replace(code(node).replace(name, other));
      if (/^(eq|lt|gt|iszero)$/.test(name)) replace(`iszero(${code(node)})`);
      if (name === "sub") replace(`sub(${node.arguments.toReversed().map(code).join(", ")})`);
    }
    const isTold = /^(Emit|Revert)Statement$/.test(next?.nodeType) && parent.arguments?.includes(node);
    if (isTold || (parent?.nodeType === "Return" && replacements(operator).length === 0)) {
      const [, before, after] = OTHER.find(([type]) => type.test(getType(node))) ?? [];
      if (before !== undefined) replace(`${before}${code(node)}${after}`);
    }
    // A literal takes the largest type in a shift or power, and the smallest in a conditional.
    const isBase = parent?.leftExpression === node && /^(<<|\*\*)$/.test(parent.operator);
    if (isNumber && !isBase && !getType(parent).startsWith("t_rational")) {
      for (const by of ["+ 1", "- 1"]) replace(`${code(node)} ${by}`);
    }
    if (nodeType === "YulLiteral" && node.kind === "number" && parent.nodeType !== "YulCase") {
      const value = BigInt(node.value);
      for (const changed of value === 0n ? [1n] : [value + 1n, value - 1n]) replace(`0x${changed.toString(16)}`);
    }
    for (const [name, value] of Object.entries(node)) {
      // Types aren't executable.
      if (name === "typeName" || name === "modifiers") continue;
      for (const child of [value as Node].flat()) if (child?.nodeType) visit(child, node, parent, scope);
    }
  };
  for (const owner of tree.nodes) {
    for (const node of owner.nodes ?? [owner]) {
      const scope = `${owner === node ? "" : `${owner.name}.`}${node.name || node.kind}`;
      if (node.nodeType === "FunctionDefinition") visit(node, undefined, undefined, scope);
    }
  }
  return mutants;
}

/** Finds every applicable mutant that compiles. `sources` holds the files and all their imports. */
export function findMutants(sources: Sources, files: readonly string[]): readonly Mutant[] {
  const { sources: parsed } = runCompiler(sources, { outputSelection: { "*": { "": ["ast"] } } });
  let mutants = files.flatMap((file) => findInFile(file, Buffer.from(sources.get(file) ?? ""), parsed[file]?.ast));
  for (;;) {
    const planted = plant(sources, files, mutants);
    const refused = refusedBy(runCompiler(planted, { outputSelection: {} }), planted);
    if (refused.size === 0) return mutants;
    mutants = mutants.filter((_, index) => !refused.has(index + 1));
  }
}

/** Numbers of the mutants that the compiler rejects. Type checking is left to it. */
function refusedBy({ errors = [] }: Output, planted: Sources): ReadonlySet<number> {
  const numbers = errors.flatMap(({ severity, formattedMessage, sourceLocation: at }) => {
    if (severity !== "error") return [];
    const bytes = Buffer.from(planted.get(at?.file ?? "") ?? "");
    // The outermost switch within the error, or else the last before it.
    const within = bytes.indexOf("coinbase", at?.start);
    const start = within >= 0 && within < (at?.end ?? 0) ? within : bytes.lastIndexOf("coinbase", at?.start);
    const number = /^coinbase\D+(\d+)/.exec(bytes.subarray(start, start + 40).toString())?.[1];
    if (start < 0 || number === undefined) throw new Error(formattedMessage);
    return [Number(number)];
  });
  return new Set(numbers);
}

/**
 * Writes the sources with mutants in them, in the order of {@link findMutants}; the first is on while `block.coinbase`
 * is 1.
 */
export function plant(sources: Sources, files: readonly string[], mutants: readonly Mutant[]): Sources {
  const planted = new Map(sources);
  for (const file of files) {
    const bytes = Buffer.from(sources.get(file) ?? "");
    const parts = mutants.flatMap(({ form, start, end, text, ...mutant }, index) => {
      if (mutant.file !== file) return [];
      const [before = "", after = ""] = FORMS[form](index + 1, text, bytes.subarray(start, end).toString());
      // At the same offset, closings come before openings, and switches nest outermost first.
      return [
        { order: [start, 1, start - end, index], text: before },
        { order: [end, 0, end - start, -index], text: after },
      ];
    });
    parts.sort(
      (x, y) => x.order.map((value, at) => value - (y.order[at] ?? 0)).find((difference) => difference !== 0) ?? 0,
    );
    let text = "";
    let at = 0;
    for (const part of parts) {
      const [to = 0] = part.order;
      text += bytes.subarray(at, to).toString() + part.text;
      at = to;
    }
    // Switches read the block, so no function stays pure.
    planted.set(file, (text + bytes.subarray(at).toString()).replace(/(\)[\w\s]*?)\bpure\b/g, "$1view"));
  }
  return planted;
}
