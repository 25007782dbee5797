import { ownFiles, type Package, utf8 } from "@quorate/core/internal";
import { readProject } from "@quorate/sandbox/internal/project";
import { JAVASCRIPT_ABI } from "./javascript.ts";
import { PYTHON_ABI } from "./python.ts";

const HELPERS = [
  { file: "quorate_abi.py", source: PYTHON_ABI, mention: /\bquorate_abi\b/ },
  { file: "quorate-abi.js", source: JAVASCRIPT_ABI, mention: /\/quorate-abi(\.js)?["']/ },
] as const;

/** Adds `quorate_abi.py` or `quorate-abi.js` to a package whose files import it, unless it has its own. */
export function withAbiHelpers(pkg: Package): Package {
  // A project's program has them inside.
  if (readProject(pkg)?.launcher !== undefined) return pkg;

  const texts = ownFiles(pkg).map((name) => new TextDecoder().decode(pkg.files.get(name)));
  const added = HELPERS.filter(({ file, mention }) => !pkg.files.has(file) && texts.some((text) => mention.test(text)));
  return { ...pkg, files: new Map([...pkg.files, ...added.map(({ file, source }) => [file, utf8(source)] as const)]) };
}
