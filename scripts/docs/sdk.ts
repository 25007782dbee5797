// The SDK's reference: an index of its exports in docs/reference/sdk.md, and TypeDoc's pages for the site.
import { join, posix } from "node:path";
import ts from "typescript";
import { ALL_LIBRARIES } from "../lib/libraries.ts";
import { type Export, exportsOf, loadProgram, publicEntries } from "../lib/program.ts";
import { root } from "../lib/workspace.ts";
import { banner, code, joinBlocks, table } from "./markdown.ts";
import { formatComment, getDocComment } from "./schema.ts";

/** The libraries that applications import. The others are listed by TypeDoc only. */
const INDEXED = ["sdk", "receipt-check"];

const ROOT_INTRO = `Most programs need only \`connect\`, \`isQuorateError\` and \`checkCertificate\`. To check a query's receipt, use
\`checkReceipt\` from [\`quorate/receipt-check\`](#quoratereceipt-check).

It also exports the names of \`actions\`, \`certificates\`, \`draws\` and \`steps\`, and the workflows of \`jobs\`.
Those copies are deprecated, and keep working.`;

/** The entry points of libraries, by the name that users import. */
function listEntries(libraries: readonly string[]): readonly { specifier: string; file: string }[] {
  return libraries.flatMap((name) =>
    publicEntries()
      .filter((entry) => entry.package === name && !entry.subpath.startsWith("./internal"))
      .map(({ subpath, file }) => ({ specifier: posix.join("quorate", name, subpath), file })),
  );
}

/** The first sentence of an export's doc comment, or what replaces it if it's deprecated. */
function summarize({ symbol, exported }: Export): string {
  const deprecated = [...exported.getJsDocTags(), ...symbol.getJsDocTags()].find(({ name }) => name === "deprecated");
  if (deprecated !== undefined) return `Deprecated. ${formatComment(deprecated.text ?? [])}`;
  return getDocComment(symbol).split(/(?<=\.)\s+(?=[A-Z`])|\n\n/)[0] ?? "";
}

/** The index lists these under their subpath only. */
function isDeprecatedCopy(each: Export): boolean {
  return summarize(each).startsWith("Deprecated. Import it from `quorate/sdk/");
}

/** The index of the SDK's exports. */
export function renderSdkIndex(): string {
  const program = loadProgram(publicEntries().map(({ file }) => file));

  const sections = listEntries(INDEXED).map(({ specifier, file }) => {
    const exported = exportsOf(program, file).filter((each) => !isDeprecatedCopy(each));
    const listRows = (isValue: boolean): readonly (readonly string[])[] =>
      exported
        .filter(({ symbol }) => Boolean(symbol.flags & ts.SymbolFlags.Value) === isValue)
        .map((each) => [code(each.name), summarize(each)]);
    return joinBlocks(
      `## ${specifier}`,
      specifier === "quorate/sdk" ? ROOT_INTRO : "",
      table(["Function, class or constant", "Summary"], listRows(true)),
      table(["Type", "Summary"], listRows(false)),
    );
  });
  return joinBlocks(
    `${banner("the doc comments of the packages")}\n# SDK reference`,
    `Every export of the SDK and the receipt checker, by entry point. If you install the packages separately,
\`quorate/sdk\` is \`@quorate/sdk\`. To get started, read [the SDK guide](../integrate/sdk.md).
[SDK calls](sdk-calls.md) has the parameters and return values of the main calls.`,
    `On the documentation site, each name links to its TypeDoc page, with signatures, parameters and errors. Those pages
also cover the libraries that the SDK is built on. \`npm run docs\` builds the site in a checkout.`,
    ...sections,
  );
}

/**
 * Writes TypeDoc's pages to a folder.
 *
 * @param base - The folder's address, relative to the index.
 * @returns The index, with each name linked to its page.
 */
export async function buildTypeDoc(index: string, folder: string, base: string): Promise<string> {
  const { Application, Converter, ReferenceReflection } = await import("typedoc");
  // The ABIs are constants of thousands of lines. The contract reference describes them.
  const entries = listEntries(ALL_LIBRARIES.filter((name) => name !== "abi"));
  const app = await Application.bootstrap({
    name: "Quorate SDK",
    entryPoints: entries.map(({ file }) => file),
    tsconfig: join(root, "scripts/docs/tsconfig.typedoc.json"),
    readme: "none",
    titleLink: "/reference/sdk.html",
    disableSources: true,
    excludeExternals: true,
    skipErrorChecking: true,
    validation: false,
    logLevel: "Error",
  });
  app.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
    if (reflection.parent !== context.project) return;
    const file = context.getSymbolFromReflection(reflection)?.valueDeclaration?.getSourceFile().fileName;
    reflection.name = entries.find((entry) => entry.file === file)?.specifier ?? reflection.name;
  });
  const project = await app.convert();
  if (project === undefined) throw new Error("TypeDoc couldn't read the packages");
  const urls = new Map<string, string>();
  app.renderer.postRenderAsyncJobs.push(async () => {
    for (const module of project.children ?? [])
      for (const child of module.children ?? []) {
        const target = child instanceof ReferenceReflection ? child.getTargetReflectionDeep() : child;
        urls.set(`${module.name} ${child.name}`, app.renderer.router?.getFullUrl(target) ?? "");
      }
  });
  await app.generateDocs(project, folder);
  if (app.logger.hasErrors()) throw new Error("TypeDoc couldn't write its pages");
  let specifier = "";
  return index.replaceAll(/^## (.*)|(?<=^\| )`(\w+)`/gm, (found, heading?: string, name?: string) => {
    specifier = heading ?? specifier;
    const url = urls.get(`${specifier} ${name}`);
    // With a target, VitePress's router leaves the link to the browser.
    return url === undefined ? found : `<a href="${base}/${url}" target="_self">${found}</a>`;
  });
}
