// TypeDoc's pages for the site, with the public entry points of the package `quorate`.
import { join, posix } from "node:path";
import { ALL_LIBRARIES } from "../lib/libraries.ts";
import { publicEntries } from "../lib/program.ts";
import { root } from "../lib/workspace.ts";

/** The entry points of libraries, by the name that users import. */
function listEntries(libraries: readonly string[]): readonly { specifier: string; file: string }[] {
  return libraries.flatMap((name) =>
    publicEntries()
      .filter((entry) => entry.package === name)
      .map(({ subpath, file }) => ({ specifier: posix.join("quorate", name, subpath), file })),
  );
}

/** Writes TypeDoc's pages to a folder. */
export async function buildTypeDoc(folder: string): Promise<void> {
  const { Application, Converter } = await import("typedoc");
  // The ABIs are constants of thousands of lines. The contract reference describes them.
  const entries = listEntries(ALL_LIBRARIES.filter((name) => name !== "abi"));
  const app = await Application.bootstrap({
    name: "Quorate SDK",
    entryPoints: entries.map(({ file }) => file),
    tsconfig: join(root, "scripts/docs/tsconfig.typedoc.json"),
    readme: "none",
    titleLink: "/reference/sdk-calls.html",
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

  await app.generateDocs(project, folder);
  if (app.logger.hasErrors()) throw new Error("TypeDoc couldn't write its pages");
}
