// Finds the texts of a module of the app, and writes the module in another language: people write plain English in the pages, and
// nothing of it is looked up while the app runs.
import { parseSync } from "vite";
import { holdsNoWords, holdsWords, isForMachines, isProse } from "./prose.ts";

/** A text as a catalog holds it. */
export type Text = {
  /**
   * The English words on one line. `{1}` stands for a value, `<2>…</2>` for an element with words, `<2/>` for one without,
   * `{3:is|are}` for words that depend on something, `{#4:job|jobs}` for a number and its noun.
   */
  readonly words: string;
  /** What the numbers stand for, in the program's words. */
  readonly values: readonly string[];
};

type Node = { readonly type: string; readonly start: number; readonly end: number; readonly [name: string]: unknown };
type Edit = { readonly start: number; readonly end: number; readonly code: string };
/** What stands between the words of a text. */
type Part =
  | { readonly kind: "words"; readonly words: string }
  | { readonly kind: "value"; readonly node: Node }
  | { readonly kind: "element"; readonly node: Node }
  | { readonly kind: "choice" | "count"; readonly node: Node; readonly forms: readonly string[] }
  | { readonly kind: "around"; readonly node: Node; readonly parts: readonly Part[] };

/** How a translation is written where its text stood. */
type Form = {
  readonly words: (words: string) => string;
  readonly code: (code: string) => string;
  readonly around: (all: string) => string;
};
const inJsx: Form = {
  words: (words) => `{${JSON.stringify(words)}}`,
  code: (code) => `{${code}}`,
  around: (all) => all,
};
const inScript: Form = {
  words: (words) => words.replaceAll(/[`\\]|\$(?=\{)/g, "\\$&"),
  code: (code) => `\${${code}}`,
  around: (all) => `\`${all}\``,
};

/** What stands between the words of a translation. */
const PLACE = /<(\d+)>(.*?)<\/\1>|<(\d+)\/>|\{(#?)(\d+)(?::([^}]*))?\}/;

const isNode = (value: unknown): value is Node =>
  typeof value === "object" && value !== null && typeof (value as { type?: unknown }).type === "string";
const childrenOf = (node: Node): Node[] => Object.values(node).flat().filter(isNode);

/**
 * Reads a module's texts, or writes them in another language.
 *
 * @param translate - A text's translation; undefined leaves the English.
 * @returns The module with what was translated.
 */
export function rewriteTexts(file: string, source: string, translate: (text: Text) => string | undefined): string {
  const { program, errors } = parseSync(file, source);
  if (errors.length > 0) throw new SyntaxError(`${file}: ${errors[0]?.message}`);

  /** Source of a range with its edits. */
  const write = (start: number, end: number, edits: readonly Edit[]): string => {
    let code = "";
    let at = start;
    for (const edit of [...edits].sort((a, b) => a.start - b.start)) {
      code += source.slice(at, edit.start) + edit.code;
      at = edit.end;
    }
    return code + source.slice(at, end);
  };
  const writeNode = (node: Node, place?: string): string => write(node.start, node.end, visit(node, place));
  const nameOf = (node: Node): string => source.slice(node.start, node.end).replaceAll(/\s+/g, " ");
  const stringOf = (node: unknown): string | undefined =>
    isNode(node) && node.type === "Literal" && typeof node.value === "string" ? node.value : undefined;

  /** `count(n, "job")` and `isOne ? "is" : "are"`: a translation needs the words around them. */
  const formsOf = (node: Node): Part | undefined => {
    if (node.type === "CallExpression" && nameOf(node.callee as Node) === "count") {
      const [, one, many] = (node.arguments as readonly Node[]).map(stringOf);
      return one === undefined ? undefined : { kind: "count", node, forms: [one, many ?? `${one}s`] };
    }
    if (node.type === "ConditionalExpression") {
      const forms = [stringOf(node.consequent), stringOf(node.alternate)];
      if (
        forms.every((form) => form !== undefined && !/[|{}<>]/.test(form)) &&
        forms.some((form) => /\p{L}/u.test(form ?? ""))
      )
        return { kind: "choice", node, forms: forms as string[] };
    }
    return;
  };

  /** Children of an element as parts of one text; undefined if there are no words among them. */
  const partsOf = (children: readonly Node[]): readonly Part[] | undefined => {
    const parts = children.flatMap((child): Part[] => {
      if (child.type === "JSXText") {
        // As JSX joins lines.
        const lines = (child.value as string).split("\n");
        const kept = lines.map((line, index) => {
          const begun = index === 0 ? line : line.trimStart();
          return index === lines.length - 1 ? begun : begun.trimEnd();
        });
        return [{ kind: "words", words: kept.filter((line) => line !== "").join(" ") }];
      }
      if (child.type === "JSXExpressionContainer") {
        const expression = child.expression as Node;
        const words = stringOf(expression);
        if (words !== undefined) return [{ kind: "words", words }];
        if (expression.type === "JSXEmptyExpression") return [];
        return [formsOf(expression) ?? { kind: "value", node: expression }];
      }
      const inner = child.type === "JSXElement" ? partsOf(child.children as readonly Node[]) : undefined;
      return [inner === undefined ? { kind: "element", node: child } : { kind: "around", node: child, parts: inner }];
    });
    const hasWords = parts.some((part) => part.kind === "words" && /\S/.test(part.words));
    const forms = parts.filter(({ kind }) => kind === "choice" || kind === "count");
    return hasWords || forms.length > 1 ? parts : undefined;
  };

  /** Edits of what stands between the words. */
  const visitBetween = (part: Part): Edit[] => {
    if (part.kind === "words") return [];
    if (part.kind === "around")
      return [...visit(part.node.openingElement as Node), ...part.parts.flatMap(visitBetween)];
    if (part.kind === "choice") return visit(part.node.test as Node);
    return part.kind === "count"
      ? (part.node.arguments as readonly Node[]).slice(0, 1).flatMap((each) => visit(each))
      : visit(part.node, "children");
  };

  /** Translates what lies from `start` to `end`: all of it, or only what stands between words that have no translation. */
  const rewrite = (start: number, end: number, parts: readonly Part[], form: Form): Edit[] => {
    const numbered: Exclude<Part, { kind: "words" }>[] = [];
    const spell = (part: Part): string => {
      if (part.kind === "words") return part.words.replaceAll(/\s+/g, " ");
      const number = numbered.push(part);
      if (part.kind === "value") return `{${number}}`;
      if (part.kind === "element") return `<${number}/>`;
      if (part.kind === "around") return `<${number}>${part.parts.map(spell).join("")}</${number}>`;
      return `{${part.kind === "count" ? "#" : ""}${number}:${part.forms.join("|")}}`;
    };
    const spelt = parts.map(spell).join("");
    const words = spelt.trim();
    const values = numbered.map((part) => {
      const { node } = part;
      return part.kind === "around" || part.kind === "element"
        ? `<${nameOf(((node.openingElement as Node | undefined) ?? node).name as Node)}>`
        : nameOf(node);
    });
    const translation = /\p{L}/u.test(words) ? translate({ words, values }) : undefined;
    if (translation === undefined) return parts.flatMap(visitBetween);
    const [before = ""] = /^\s*/.exec(spelt) ?? [];
    const [after = ""] = /\s*$/.exec(spelt) ?? [];
    const compose = (text: string): string => {
      const found = PLACE.exec(text);
      if (found === null) return text === "" ? "" : form.words(text);
      const plain = text.slice(0, found.index);
      return `${plain === "" ? "" : form.words(plain)}${fill(found)}${compose(text.slice(found.index + found[0].length))}`;
    };
    const fill = ([place, around, inner = "", element, counted, value, forms]: RegExpExecArray): string => {
      const part = numbered[Number(around ?? element ?? value) - 1];
      const all = forms?.split("|").map((each) => JSON.stringify(each)) ?? [];
      if (part?.kind === "around" && around !== undefined) {
        const { openingElement, closingElement } = part.node as unknown as Record<string, Node>;
        return `${writeNode(openingElement as Node)}${compose(inner)}${writeNode(closingElement as Node)}`;
      }
      if (part?.kind === "element" && element !== undefined) return writeNode(part.node);
      if (part?.kind === "value" && value !== undefined && all.length === 0)
        return form.code(writeNode(part.node, "children"));
      if (part?.kind === "choice" && counted === "" && all.length === 2)
        return form.code(`${writeNode(part.node.test as Node)} ? ${all.join(" : ")}`);
      if (part?.kind === "count" && counted === "#" && all.length > 0)
        return form.code(
          `count(${[writeNode((part.node.arguments as readonly Node[])[0] as Node), ...all].join(", ")})`,
        );
      throw new SyntaxError(`${place} of the translation isn't in “${words}”`);
    };
    return [{ start, end, code: form.around(compose(before + translation + after)) }];
  };

  /** Edits within a node; `place` is the attribute or property whose value it is. */
  function visit(node: Node, place?: string): Edit[] {
    const all = (nodes: readonly Node[], at?: string): Edit[] => nodes.flatMap((each) => visit(each, at));
    const { start, end } = node;
    switch (node.type) {
      case "JSXElement":
      case "JSXFragment": {
        const { openingElement, children } = node as unknown as { openingElement?: Node; children: readonly Node[] };
        const [first] = children;
        const last = children.at(-1);
        const parts = partsOf(children);
        return [
          ...(openingElement ? visit(openingElement) : []),
          ...(first && last && parts ? rewrite(first.start, last.end, parts, inJsx) : all(children, "children")),
        ];
      }
      case "JSXAttribute": {
        const name = nameOf(node.name as Node);
        if (!isNode(node.value) || holdsNoWords(name)) return [];
        const edits = visit(node.value, name);
        return node.value.type === "Literal" ? edits.map((edit) => ({ ...edit, code: `{${edit.code}}` })) : edits;
      }
      case "Property": {
        const name = stringOf(node.key) ?? nameOf(node.key as Node);
        return holdsNoWords(name) ? [] : visit(node.value as Node, holdsWords(name) ? name : place);
      }
      case "VariableDeclarator":
        return isNode(node.init) ? visit(node.init, nameOf(node.id as Node).replace(/:.*/, "")) : [];
      case "ArrowFunctionExpression":
        return all(childrenOf(node));
      case "MemberExpression":
        return visit(node.object as Node);
      case "SwitchCase":
        return all(node.consequent as readonly Node[]);
      case "ConditionalExpression":
        return [...visit(node.test as Node), ...all([node.consequent, node.alternate] as readonly Node[], place)];
      case "BinaryExpression":
      case "TaggedTemplateExpression":
        return [];
      case "NewExpression":
      case "CallExpression": {
        const forms = formsOf(node);
        if (forms) return rewrite(start, end, [forms], inScript);
        const callee = node.callee as Node;
        return [...visit(callee), ...(isForMachines(nameOf(callee)) ? [] : all(node.arguments as readonly Node[]))];
      }
      case "Literal": {
        const words = stringOf(node);
        if (words === undefined || !isProse(words, place)) return [];
        return rewrite(start, end, [{ kind: "words", words }], inScript);
      }
      case "TemplateLiteral": {
        const { quasis, expressions } = node as unknown as { quasis: readonly Node[]; expressions: readonly Node[] };
        const parts = quasis.flatMap((quasi, index): Part[] => {
          const words: Part = { kind: "words", words: (quasi.value as { cooked: string }).cooked };
          const expression = expressions[index];
          return expression ? [words, formsOf(expression) ?? { kind: "value", node: expression }] : [words];
        });
        const example = parts.map((part) => {
          if (part.kind === "words") return part.words;
          if ("forms" in part) return part.forms[0];
          return "1";
        });
        // A value has words around it, if only one: "in 5 min".
        const hasWords = quasis.some((quasi) =>
          /(^| )\p{Ll}{2,}( |$)/u.test((quasi.value as { cooked: string }).cooked),
        );
        return isProse(example.join(""), hasWords ? "children" : place)
          ? rewrite(start, end, parts, inScript)
          : all(expressions);
      }
      default:
        return /^(TS(?!(As|Satisfies|NonNull))|ImportD|Export(All|Spec))/.test(node.type)
          ? []
          : all(childrenOf(node), place);
    }
  }
  return write(0, source.length, visit(program as unknown as Node));
}

/** Texts of a module, in their order. */
export function findTexts(file: string, source: string): readonly Text[] {
  const texts: Text[] = [];
  rewriteTexts(file, source, (text) => {
    texts.push(text);
    return undefined;
  });
  return texts;
}
