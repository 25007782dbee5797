import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../../scripts/lib/workspace.ts";

const GUIDES = ["README.md", "docs/{start,use,integrate,operate}/*.md", "examples/*/README.md"];
/** An import in code, with its names if it has any. */
const IN_CODE = /(?:import \{([^}]*)\} from |from |import[ (])"(@?quorate\/[^"]+)"/g;
/** A module in prose, with the name that's said to come from it. */
const IN_PROSE = /(?:`([a-z]\w+)(?:\([^`]*\))?` (?:from|in) )?`(@?quorate\/[\w/.-]*\w)`/g;
/** A line may name a scoped package if it says that this isn't part of `quorate`. */
const SEPARATE = /^.*\bseparate\b.*$/gm;

function listImports(guide: string): readonly (readonly [string, string, readonly string[]])[] {
  const text = readFileSync(join(root, guide), "utf8");
  const prose = text.replaceAll(SEPARATE, (line) => line.replaceAll("`@quorate/", ""));

  return [...text.matchAll(IN_CODE), ...prose.matchAll(IN_PROSE)].map(([, list = "", specifier = ""]) => {
    const names = list.split(",").map((name) => name.trim().split(" ")[0] ?? "");
    return [guide, specifier, names.filter((name) => name !== "" && name !== "type")];
  });
}

/** Checks that every module and name that a guide imports exists. `run` is a shell in a project with `quorate`. */
export async function checkGuideImports(run: (script: string) => Promise<string>): Promise<void> {
  const imports = globSync(GUIDES, { cwd: root }).flatMap(listImports);
  assert.ok(imports.length > 50, `only ${imports.length} imports`);

  const problems = await run(`node --input-type=module --eval '
    import { existsSync } from "node:fs";
    for (const [guide, specifier, names] of ${JSON.stringify(imports)}) {
      try {
        if (!existsSync(new URL(import.meta.resolve(specifier)))) throw new Error("no such file");
        if (names.length === 0 || specifier.endsWith(".sol")) continue;

        const exported = await import(specifier);
        for (const name of names) if (!(name in exported)) throw new Error("no export " + name);
      } catch (error) {
        console.log(guide, specifier, error.message);
      }
    }'`);
  assert.equal(problems, "");
}
