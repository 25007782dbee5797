import { isSafeFileName, type Package, stripComments } from "@quorate/core/internal";
import { EXTENDED_ENGINES } from "./internal/engines.ts";

/** Strings that can be part of a use: a module's name, or a key as in `fs["createReadStream"]`. */
const NAME_STRING = /^["'`][\w:/]+["'`]$/;
const KEY = /(?<=[\w$)\].])\[["'`](\w+)["'`]\]/g;
const EXTENDED_MODULE = /(from|import|require)[\s(]*["'`](node:)?(stream|readline|string_decoder)(\/promises)?["'`]/;
const EXTENDED_NAME =
  /\b(create(Read|Write)Stream|fileURLToPath|pathToFileURL|process\.stdin|import\.meta\.(url|dirname|filename))\b/;
/** As in `const { stdin } = process`, if the name is then used. */
const DESTRUCTURED =
  /\b(stdin(?=[\w\s,]*\}\s*=\s*process\b)|(?:url|dirname|filename)(?=[\w\s,]*\}\s*=\s*import\.meta\b))\b.*?\b\1\b/s;

/**
 * Moves a package to its engine's extended version if it needs that: for a file name with a space, or for JavaScript
 * that uses streams or its own path. Any other package is returned as it is, because more providers can run it.
 */
export function withRequiredEngine(pkg: Package): Package {
  const { manifest, files } = pkg;
  const { name } = manifest.engine;

  const isNeeded = ![...files.keys()].every(isSafeFileName) || (name === "quickjs" && usesExtendedApi(pkg));
  return isNeeded ? { ...pkg, manifest: { ...manifest, engine: EXTENDED_ENGINES[name] } } : pkg;
}

function usesExtendedApi({ manifest, files }: Package): boolean {
  return [...files].some(([name, bytes]) => {
    const isProgram = name === manifest.program;
    if (!isProgram && !/\.[cm]?js$/.test(name)) return false;

    const source = new TextDecoder().decode(bytes);
    const code = stripComments(source, "js", (literal) => (NAME_STRING.test(literal) ? literal : '""'));
    const names = code.replace(KEY, " $1 ").replace(/(["'`])[\w:/]*\1/g, '""');

    // Required modules have these two on every version.
    const usesOwnPath = isProgram && /\b__(dir|file)name\b/.test(names);
    return usesOwnPath || EXTENDED_MODULE.test(code) || EXTENDED_NAME.test(names) || DESTRUCTURED.test(names);
  });
}
