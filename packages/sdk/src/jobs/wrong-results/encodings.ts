import { ownFiles, type Package, utf8 } from "@quorate/core/internal";
import { decodeName, isUtf8, readProject } from "@quorate/sandbox/internal/project";
import { compareRuns } from "./compare-runs.ts";
import { getLanguage } from "./script.ts";
import type { Fault, Suspect } from "./types.ts";

/** What a decoder puts in place of bytes that aren't UTF-8. */
const REPLACEMENT = "\uFFFD";

/**
 * Runs a script again with its texts converted to UTF-8. If that changes the result, the script either garbles their
 * letters, or decodes them itself. Only the first is blind to having them garbled beforehand.
 */
export async function findEncodingFault({ pkg, result, run, spell }: Suspect): Promise<Fault | undefined> {
  const language = getLanguage(pkg);
  if (result.kind !== "ok" || language === undefined) return undefined;

  const texts = findOtherEncodings(pkg);
  const [first] = texts;
  if (first === undefined) return undefined;

  const decodeAll = (as?: string): Package => {
    const decode = ({ name, encoding }: OtherText): [string, Uint8Array] => [
      name,
      utf8(new TextDecoder(as ?? encoding).decode(pkg.files.get(name))),
    ];
    return { manifest: pkg.manifest, files: new Map([...pkg.files, ...texts.map(decode)]) };
  };
  const converted = await run(decodeAll(), {});
  const difference = converted.kind === "ok" ? await compareRuns(result, converted) : undefined;
  if (difference === undefined) return undefined;

  const isGarbled =
    language === "sqlite" ||
    (hasReplacement(result.output) && converted.kind === "ok" && !hasReplacement(converted.output)) ||
    (await compareRuns(result, await run(decodeAll("utf-8"), {}))) === undefined;
  if (!isGarbled) return undefined;

  const names = texts.map(({ name }) => (readProject(pkg) === undefined ? name : decodeName(name)));
  return {
    cause: "encoding",
    message:
      `The script garbles the letters of ${names.join(", ")}, which ${names.length === 1 ? "isn't" : "aren't"} ` +
      `UTF-8 text: ${difference}. Save your data as UTF-8, or name its encoding, such as ` +
      `${spell("encoding", first.encoding)}.`,
  };
}

type OtherText = { readonly name: string; readonly encoding: string };

/** Lists the files that look like text, but not like UTF-8, each with the encoding that spreadsheets would write. */
function findOtherEncodings(pkg: Package): readonly OtherText[] {
  return ownFiles(pkg).flatMap((name) => {
    const bytes = pkg.files.get(name) as Uint8Array;
    if (bytes[0] === 0xff && bytes[1] === 0xfe) return { name, encoding: "utf-16le" };
    if (bytes[0] === 0xfe && bytes[1] === 0xff) return { name, encoding: "utf-16be" };
    return bytes.includes(0) || isUtf8(bytes) ? [] : { name, encoding: "windows-1252" };
  });
}

/** Bytes that aren't UTF-8 don't count: a script may write its own encoding. */
function hasReplacement(output: Uint8Array): boolean {
  return isUtf8(output) && new TextDecoder().decode(output).includes(REPLACEMENT);
}
