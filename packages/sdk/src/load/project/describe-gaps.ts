import { dirname } from "node:path/posix";
import { readInput } from "../read-files.ts";
import { isHidden, isSecretFile, needsSecretWarning } from "../secrets.ts";
import { spellData } from "../spell-data.ts";
import type { OptionSpelling } from "../types.ts";
import { MAY_DIFFER } from "./collected.ts";
import type { Gap } from "./find-gaps.ts";
import { stat } from "./local-files.ts";

const MAX_NAMES = 10;
const LOAD_ERROR = /(Attribute|Import|ModuleNotFound|OS)Error|native|addon|binding/i;
/** These are only slower without their compiled parts. The launcher stands in for pycryptodome's Keccak. */
const HAS_OWN_FALLBACK = `Crypto Cryptodome cytoolz markupsafe msgpack simplejson wrapt yaml
  bigint-buffer bufferutil keccak secp256k1 utf-8-validate`.split(/\s+/);

/** Whether it ends the run. A hidden file only warns. */
export function isStop({ kind, path }: Gap): boolean {
  // pnpm keeps all packages in a hidden folder.
  const name = path.replace(/.*node_modules\//, "");
  return (
    kind === "lateImport" || kind === "misplaced" || ((kind === "unsent" || kind === "absolute") && !isHidden(name))
  );
}

/** Explains the gaps that end a run. No sentence advises sending a secret. */
export function describeStops(gaps: readonly Gap[], spelling: OptionSpelling): readonly string[] {
  const isOrdinary = ({ kind, path }: Gap): boolean => kind === "unsent" && !isSecretFile(path) && !setsSecret(path);
  const ordinary = gaps.filter(isOrdinary).map(({ path }) => path);
  const others = gaps.filter((gap) => !isOrdinary(gap)).map((gap) => describeStop(gap, spelling));
  return ordinary.length === 0 ? others : [describeUnsent(ordinary, spelling), ...others];
}

/**
 * Words the other gaps as warnings.
 *
 * @param errors What the program said if it failed.
 */
export function describeGap(
  { kind, path, names = [] }: Gap,
  errors: string,
  spelling: OptionSpelling,
): readonly string[] {
  switch (kind) {
    case "listed": {
      const sorted = names.toSorted((one, other) => Number(isHidden(one)) - Number(isHidden(other)));
      return [`The program looks into ${path}/, where it doesn't find ${formatNames(sorted)}. ${MAY_DIFFER}`];
    }
    case "asScript": {
      const option = spelling.option("env", `PYTHONPATH=${dirname(path)}`);
      return [
        `The program runs as a package's module, so it doesn't find ${path}. To run it as a script, add ${option}.`,
      ];
    }
    case "lateOptional":
      return [
        `The program looks for the package ${path}, which is installed, but isn't among its imports. ${MAY_DIFFER}`,
      ];
    case "temporary":
      return ["Files that are written to tmp/ don't come back. To keep them, give the folder another name."];
    case "compiled": {
      const name = path.replaceAll(/\W/g, "\\$&");
      const isNamed = new RegExp(`(site-packages|node_modules)/${name}[/.]|'${name}[.']`).test(errors);
      if (isNamed && LOAD_ERROR.test(errors))
        return [`The package ${path} needs its compiled parts, which can't run in the sandbox.`];

      return HAS_OWN_FALLBACK.includes(path)
        ? []
        : [`The program looks for the compiled parts of ${path}, which can't run in the sandbox. ${MAY_DIFFER}`];
    }
    default:
      return [`The program looks for ${path}, which is hidden, and so wasn't sent. ${MAY_DIFFER}`];
  }
}

export function formatNames(names: readonly string[]): string {
  const more = names.length - MAX_NAMES;
  return new Intl.ListFormat("en").format([...names.slice(0, MAX_NAMES), ...(more > 0 ? [`${more} more`] : [])]);
}

function setsSecret(path: string): boolean {
  return /\.(py|[cm]?[jt]s)$/.test(path) && stat(path)?.isFile() === true && needsSecretWarning("", readInput(path));
}

function describeUnsent(paths: readonly string[], spelling: OptionSpelling): string {
  const [first = ""] = paths;
  const advice =
    paths.length === 1
      ? `wasn't sent. If it holds no secret, add ${spellData(first, spelling)}`
      : `weren't sent. Add those that hold no secret with ${spelling.option("data")}`;

  const hasFolder = paths.some((path) => path.endsWith("/"));
  const mayBeOutput = paths.some((path) => !/(\/|\.py|\.[cm]?[jt]s)$/.test(path));
  return [
    `The program looks for ${formatNames(paths)}, which ${advice}. Providers can read all that is sent.`,
    ...(hasFolder ? ["If the program only writes into a folder, let it make that folder instead."] : []),
    ...(mayBeOutput ? ["A file that is left from an earlier run can be moved away instead."] : []),
  ].join(" ");
}

function describeStop({ kind, path, names = [] }: Gap, spelling: OptionSpelling): string {
  if (kind === "misplaced") {
    const option = spellData(`${path}=${names[0]}`, spelling);
    return `The program looks for ${path}, but gets ${names[0]} under its own path. Send it with ${option} instead.`;
  }
  if (kind === "absolute")
    return `The program looks for ${path}, which only your computer has. Use a relative path inside the project.`;
  if (kind === "lateImport") {
    const cause = "by a computed name or inside a library's function, so it wasn't sent as code";
    return `The program loads ${path} ${cause}. Add a plain import of it to your program.`;
  }
  return (
    `The program looks for ${path}, which may hold a secret and wasn't sent. ` +
    "Change the program so that it doesn't need that. If it's no secret, send it by naming the file itself."
  );
}
