import { shellWord } from "@quorate/core/internal";
import { parseProgram } from "@quorate/sandbox/internal/project";
import type { OptionSpelling } from "../types.ts";
import type { Collected } from "./collected.ts";
import { toRelative } from "./disk.ts";
import { type Layout, ROOT, toSandboxPath } from "./layout.ts";

/** All that a program's package is made of. */
export type CollectedProject = Collected & {
  readonly layout: Layout;
  /** Whether its file has a launcher and all of its code already, as `quorate package build` writes it. */
  readonly isBuilt?: boolean;
};

/** How each JavaScript launcher begins. */
const LAUNCHER_HEADING = "// Runs a project ";

/**
 * Finds a program's code. Each language's parser takes longer to load than a short script takes to run.
 *
 * @throws FatalError `USAGE_FILE`, `PROGRAM_UNUSABLE`
 */
export async function collectProject(layout: Layout, spelling: OptionSpelling): Promise<CollectedProject> {
  const { language, disk, entry } = layout;
  if (language === "other") return collectFile(layout);
  if (language === "python") {
    const { collectPython } = await import("./python/collect-python.ts");
    return { ...collectPython(layout, spelling), layout };
  }

  const text = disk.readText(entry) as string;
  const built = text.startsWith(LAUNCHER_HEADING) ? parseProgram(text, language) : undefined;
  if (built !== undefined) return { ...collectFile(layout), project: built.project, isBuilt: true };

  const { collectJavaScript } = await import("./javascript/collect-javascript.ts");
  return { ...(await collectJavaScript(layout)), layout };
}

/** Whether a job gets code that the call doesn't name. */
export function hasUnnamedCode(collected: CollectedProject): boolean {
  return collected.dependencies.length > 0 || listUnnamedModules(collected).length > 0;
}

/** The project's own files that only an import brings. */
export function listUnnamedModules({ layout: { entry, helper, data }, code }: CollectedProject): readonly string[] {
  return [...code].filter((file) => file !== entry && file !== helper && !data.has(file));
}

/** A program that brings no other code. */
function collectFile(layout: Layout): CollectedProject {
  const { entry, cwd } = layout;
  return {
    layout,
    project: { language: "javascript", entry: toSandboxPath(layout, entry), cwd: ROOT, folders: [], files: [] },
    code: new Set([entry]),
    dependencies: [],
    missing: [],
    notFound: [],
    command: shellWord(toRelative(cwd, entry)),
    warnings: [],
    mounts: new Map(),
  };
}
