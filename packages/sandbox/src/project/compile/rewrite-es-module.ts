// Makes a function of an ES module, in the form that the launcher's `es-modules.ts` links.

import type { AnyNode, ExportDefaultDeclaration, Identifier, Literal, Program } from "acorn";
import { recursive, simple } from "acorn-walk";
import type { Bindings } from "../types.ts";
import type { Edits } from "./edits.ts";

const DEFAULT = "__quorate_default";
const GAP = String.raw`(?:\s|//.*|/\*[^]*?\*/)*`;
const EXPORT_DEFAULT = new RegExp(`export${GAP}default`, "y");
const FUNCTION_HEAD = new RegExp(String.raw`(?:async${GAP})?function${GAP}\*?`, "y");

/** A module's declarations, with variables by name. */
type Declarations = {
  readonly requests: string[];
  readonly imports: Map<string, readonly [request: number, name: string]>;
  readonly exports: [name: string, variable: string][];
  readonly reexports: [name: string, request: number, imported: string][];
  readonly stars: number[];
};

export function rewriteEsModule(
  program: Program,
  edits: Edits,
): { readonly code: string; readonly bindings: Bindings } {
  const { requests, imports, exports, reexports, stars } = removeDeclarations(program, edits);
  const own = exports.filter(([, variable]) => !imports.has(variable));
  const passedOn = exports.flatMap(([name, variable]) => {
    const imported = imports.get(variable);
    return imported === undefined ? [] : [[name, ...imported] as const];
  });

  const locals = [...new Set(own.map(([, variable]) => variable))];
  announceChanges(program, locals, edits);

  const isAsync = hasTopLevelAwait(program);
  const variables = [...imports.keys()];
  const setters = variables.map((name) => `(__quorate_value)=>{${name}=__quorate_value}`);
  const head = [
    `return ${isAsync ? "async function" : "function*"}(){"use strict";`,
    variables.length === 0 ? "" : `let ${variables};`,
    `__quorate.bind([${setters}],[${locals.map((name) => `()=>${name}`)}]);`,
    isAsync ? "" : "yield;",
  ];

  return {
    code: `${head.join("")}${edits.apply()}\n;__quorate.update([${[...locals.keys()]}])}`,
    bindings: {
      requests,
      imports: [...imports.values()],
      exports: own.map(([name, variable]) => [name, locals.indexOf(variable)]),
      reexports: [...reexports, ...passedOn],
      stars,
      isAsync,
    },
  };
}

function removeDeclarations(program: Program, edits: Edits): Declarations {
  const found: Declarations = { requests: [], imports: new Map(), exports: [], reexports: [], stars: [] };
  const addRequest = ({ value }: Literal): number => {
    if (!found.requests.includes(value as string)) found.requests.push(value as string);
    return found.requests.indexOf(value as string);
  };

  for (const node of program.body) {
    if (node.type === "ImportDeclaration") {
      const request = addRequest(node.source);
      for (const specifier of node.specifiers) {
        const whole = specifier.type === "ImportDefaultSpecifier" ? "default" : "*";
        found.imports.set(specifier.local.name, [
          request,
          "imported" in specifier ? toName(specifier.imported) : whole,
        ]);
      }
      edits.replace(node.start, node.end, ";");
    } else if (node.type === "ExportAllDeclaration") {
      if (node.exported) found.reexports.push([toName(node.exported), addRequest(node.source), "*"]);
      else found.stars.push(addRequest(node.source));
      edits.replace(node.start, node.end, ";");
    } else if (node.type === "ExportDefaultDeclaration") {
      found.exports.push(["default", nameDefault(node, edits)]);
    } else if (node.type === "ExportNamedDeclaration") {
      const request = node.source ? addRequest(node.source) : undefined;
      for (const { local, exported } of node.specifiers) {
        if (request === undefined) found.exports.push([toName(exported), toName(local)]);
        else found.reexports.push([toName(exported), request, toName(local)]);
      }
      for (const name of listDeclared(node.declaration)) found.exports.push([name, name]);
      edits.replace(node.start, node.declaration?.start ?? node.end, ";");
    }
  }
  return found;
}

/** Returns the variable that holds the default export. */
function nameDefault({ start, declaration }: ExportDefaultDeclaration, edits: Edits): string {
  const findEnd = (pattern: RegExp, from: number): number => {
    pattern.lastIndex = from;
    pattern.test(edits.source);
    return pattern.lastIndex;
  };

  const [name] = listDeclared(declaration);
  const isHoisted = declaration.type === "FunctionDeclaration";
  edits.replace(start, findEnd(EXPORT_DEFAULT, start), name !== undefined || isHoisted ? ";" : `;const ${DEFAULT}=`);
  if (name === undefined && isHoisted) edits.append(findEnd(FUNCTION_HEAD, declaration.start), ` ${DEFAULT}`);
  return name ?? DEFAULT;
}

/** Tells importers of each change to an exported variable. Doing so for an inner variable of that name is harmless. */
function announceChanges(program: Program, locals: readonly string[], edits: Edits): void {
  const indexes = new Map(locals.map((name, index) => [name, index]));
  const findLocals = (names: readonly string[]): number[] => names.flatMap((name) => indexes.get(name) ?? []);

  const wrap = ({ start, end }: AnyNode, target: AnyNode): void => {
    const changed = findLocals(listAssigned(target));
    if (changed.length === 0) return;

    edits.insert(start, `__quorate.update([${changed}],`);
    edits.append(end, ")");
  };
  simple(program, {
    AssignmentExpression: (node) => wrap(node, node.left),
    UpdateExpression: (node) => wrap(node, node.argument),
  });

  for (const node of program.body) {
    const names = listDeclared("declaration" in node ? node.declaration : node);
    const changed = findLocals(node.type === "ExportDefaultDeclaration" && names.length === 0 ? [DEFAULT] : names);
    if (changed.length > 0) edits.append(node.end, `;__quorate.update([${changed}]);`);
  }
}

/** None for anything but a declaration. */
function listDeclared(node: AnyNode | null | undefined): readonly string[] {
  if (node?.type === "VariableDeclaration") return node.declarations.flatMap(({ id }) => listAssigned(id));
  return (node?.type === "FunctionDeclaration" || node?.type === "ClassDeclaration") && node.id ? [node.id.name] : [];
}

/** The variables that a pattern sets. */
function listAssigned(node: AnyNode | null): readonly string[] {
  switch (node?.type) {
    case "Identifier":
      return [node.name];
    case "ObjectPattern":
      return node.properties.flatMap((property) => listAssigned("value" in property ? property.value : property));
    case "ArrayPattern":
      return node.elements.flatMap(listAssigned);
    case "AssignmentPattern":
      return listAssigned(node.left);
    case "RestElement":
      return listAssigned(node.argument);
    default:
      return [];
  }
}

function hasTopLevelAwait(program: Program): boolean {
  let isFound = false;
  recursive(program, undefined, {
    Function() {},
    AwaitExpression() {
      isFound = true;
    },
    ForOfStatement(node, state, visit) {
      isFound ||= node.await;
      for (const part of [node.right, node.body]) visit(part, state);
    },
  });
  return isFound;
}

function toName(node: Identifier | Literal): string {
  return node.type === "Identifier" ? node.name : String(node.value);
}
