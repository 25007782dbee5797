// Finds the code that a command can run before `requirePart` has given it a newer Node. It follows names from one
// top-level declaration to the next without a type checker, which is quick, and errs toward finding too much.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import ts from "typescript";

export type Entry = {
  /** All of its exports count as used. */
  readonly file: string;
  /** Whether a hook calls `requirePart` before the action of the subcommand with this name. */
  readonly isGuarded?: (command: string) => boolean;
};

export type Scope = {
  /** Whether to follow an import of a package. */
  readonly includes: (specifier: string) => boolean;
  /** Top-level declarations to leave out, as `FILE#NAME`. */
  readonly excluded: readonly string[];
};

type Module = {
  readonly source: ts.SourceFile;
  /** Top-level declarations, imports and re-exports, by name. */
  readonly names: ReadonlyMap<string, readonly ts.Node[]>;
};

/** Returns the start of each reachable syntax node, as `FILE(LINE,COLUMN)`, with the declarations that lead to it. */
export function findReachable(entries: readonly Entry[], scope: Scope): ReadonlyMap<string, readonly string[]> {
  const places = new Map<string, readonly string[]>();
  const modules = new Map<string, Module>();
  for (const entry of entries) walk(entry, scope, modules, places);
  return places;
}

function walk(entry: Entry, scope: Scope, modules: Map<string, Module>, places: Map<string, readonly string[]>): void {
  const seen = new Set<string>();
  // A module that's imported as a whole can be passed around, so any property name may mean one of its exports.
  const namespaces = new Map<Module, readonly string[]>();
  const properties = new Set<string>();

  function load(file: string): Module {
    const module = modules.get(file) ?? parse(file);
    modules.set(file, module);
    if (seen.has(file)) return module;
    seen.add(file);

    for (const statement of module.source.statements) visit(module, statement, [], true);
    return module;
  }

  function follow({ source }: Module, specifier: ts.Node | undefined): Module | undefined {
    if (specifier === undefined || !ts.isStringLiteral(specifier)) return undefined;
    if (!/^\..*\.m?ts$/.test(specifier.text) && !scope.includes(specifier.text)) return undefined;
    return load(createRequire(source.fileName).resolve(specifier.text));
  }

  function useAll(module: Module | undefined, path: readonly string[]): void {
    if (module !== undefined && !namespaces.has(module)) namespaces.set(module, path);
  }

  function use(module: Module | undefined, name: string, path: readonly string[]): void {
    if (module === undefined || !(module.names.has(name) || module.names.has("*"))) return;
    const id = `${module.source.fileName}#${name}`;
    if (seen.has(id) || scope.excluded.includes(id)) return;
    seen.add(id);

    for (const node of module.names.get(name) ?? module.names.get("*") ?? []) {
      const link = ts.findAncestor(node, isLink);
      if (link === undefined) {
        visit(module, node, [...path, name]);
        continue;
      }

      mark(module, node, path);
      const target = link.moduleSpecifier === undefined ? module : follow(module, link.moduleSpecifier);
      if (ts.isNamespaceImport(node) || ts.isNamespaceExport(node)) useAll(target, path);
      else use(target, (ts.isImportOrExportSpecifier(node) && node.propertyName?.text) || name, path);
    }
  }

  function mark({ source }: Module, node: ts.Node, path: readonly string[]): void {
    const { line, character } = source.getLineAndCharacterOfPosition(node.getStart(source));
    const place = `${source.fileName}(${line + 1},${character + 1})`;
    if (!places.has(place)) places.set(place, path);
  }

  function visit(module: Module, node: ts.Node, path: readonly string[], isLoading = false): void {
    if (isErased(node) || (isLoading && isDeferred(node))) return;
    if (isLink(node)) {
      // The bundle replaces SQLite with a stub, so only using it fails.
      if (node.moduleSpecifier?.getText() === '"node:sqlite"') return;
      for (const binding of listBindings(node)) mark(module, binding, path);
      follow(module, node.moduleSpecifier);
      return;
    }

    mark(module, node, path);
    if (ts.isIdentifier(node)) {
      if (ts.isBindingElement(node.parent) || ts.isPropertyAccessExpression(node.parent)) properties.add(node.text);
      if (isReference(node)) use(module, node.text, path);
    } else if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      useAll(follow(module, node.arguments[0]), path);
    } else if (ts.isNewExpression(node) && node.expression.getText() === "URL") {
      // The script of a thread or child process.
      follow(module, node.arguments?.[0]);
    } else if (ts.isCallExpression(node) && isGuardedAction(node, entry)) {
      visit(module, node.expression, path);
      return;
    }

    // Returning true skips the rest of the block.
    ts.forEachChild(node, (child) => {
      visit(module, child, path, isLoading && !ts.isCallOrNewExpression(node));
      return ts.isBlock(node) && ts.isExpressionStatement(child) && child.getText().startsWith("requirePart(");
    });
  }

  const first = load(entry.file);
  for (const [name, nodes] of first.names) if (nodes.some(isExported)) use(first, name, []);

  for (let known = 0; known < seen.size; ) {
    known = seen.size;
    for (const [module, path] of namespaces) for (const name of properties) use(module, name, path);
  }
}

function parse(file: string): Module {
  const options = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
  const source = ts.createSourceFile(file, readFileSync(file, "utf8"), options, true);
  const names = Map.groupBy(source.statements.flatMap(listBindings), (binding) => binding.name?.getText() ?? "*");
  return { source, names };
}

/** The values that a top-level statement declares, imports or re-exports. `export *` has no name. */
function listBindings(statement: ts.Statement): readonly ts.NamedDeclaration[] {
  if (ts.isFunctionDeclaration(statement) || ts.isClassDeclaration(statement)) return [statement];
  if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
  if (!isLink(statement) || isErased(statement)) return [];

  const clause = ts.isImportDeclaration(statement) ? statement.importClause?.namedBindings : statement.exportClause;
  if (clause === undefined) return ts.isExportDeclaration(statement) ? [statement] : [];
  return "elements" in clause ? clause.elements.filter(({ isTypeOnly }) => !isTypeOnly) : [clause];
}

function isLink(node: ts.Node): node is ts.ImportDeclaration | ts.ExportDeclaration {
  return ts.isImportDeclaration(node) || ts.isExportDeclaration(node);
}

function isExported(node: ts.Node): boolean {
  return (ts.getCombinedModifierFlags(node as ts.Declaration) & ts.ModifierFlags.Export) !== 0;
}

function isErased(node: ts.Node): boolean {
  if (ts.isImportDeclaration(node)) return node.importClause?.isTypeOnly === true;
  if (ts.isExportDeclaration(node)) return node.isTypeOnly;
  return ts.isTypeAliasDeclaration(node) || ts.isInterfaceDeclaration(node) || ts.isPartOfTypeNode(node);
}

/** Whether loading a module only defines this code. */
function isDeferred(node: ts.Node): boolean {
  return ts.isFunctionLike(node) || ts.isClassLike(node);
}

function isReference(node: ts.Identifier): boolean {
  return ts.isShorthandPropertyAssignment(node.parent) || (node.parent as ts.NamedDeclaration).name !== node;
}

/** Finds the subcommand's name in `.command("start")….action(…)`, or in a helper's, as in `installCommand(…)`. */
function isGuardedAction({ expression }: ts.CallExpression, { isGuarded }: Entry): boolean {
  if (isGuarded === undefined || !ts.isPropertyAccessExpression(expression) || expression.name.text !== "action")
    return false;

  const [name = ""] = /(?<=[cC]ommand\(")[\w-]+|\w+(?=Command\()/.exec(expression.getText()) ?? [];
  return isGuarded(name);
}
