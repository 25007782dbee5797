import {
  decodePackage,
  encodePackage,
  openContent,
  openDataNote,
  openParts,
  type Package,
  parseManifest,
  readDataNote,
  readJson,
  shareFile,
  utf8,
} from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import { hexToBytes } from "viem";
import { identifyProgram } from "../../programs/identify/identify-program.ts";
import { type Failure, isFailure, refused } from "../findings.ts";
import type { Certificate, ShownPackage } from "./certificate.ts";

const FOREIGN = refused({ code: "foreignFiles" });

/**
 * Verifies the program and data that a certificate shows against its request.
 *
 * @returns The files shown, or undefined if it only shows the result.
 * @throws FatalError if they're malformed.
 */
export async function openShown({ request, package: given }: Certificate): Promise<Package | Failure | undefined> {
  if (given === undefined) return undefined;

  const shown = await restoreReadyProgram(given);
  if (isFailure(shown)) return shown;

  const pkg =
    "parts" in shown
      ? openParts(request.contentHash, shown)
      : openContent(hexToBytes(shown.contentKey), shown.bytes, request.contentHash);
  if (pkg === undefined) return FOREIGN;

  const { program, shared = {} } = pkg.manifest;
  if (!pkg.files.has(program) && !Object.hasOwn(shared, program)) return refused({ code: "noProgram" });

  const files = Object.entries(shown.shared ?? {});
  // Hashed as a file, not as a block: the root block of a large file has its CID too.
  for (const [name, bytes] of files) {
    if (bytes.length === 0 || shareFile(bytes).shared.cid !== shared[name]?.cid) return FOREIGN;
  }

  // Custom code can read its variables, so they have to stay as the providers saw them.
  const whole = { ...pkg, files: new Map([...pkg.files, ...files]) };
  const hasNote = "contentKey" in shown && readDataNote(pkg) !== undefined && identifyProgram(whole).kind === "ready";
  return hasNote ? openDataNote(whole, hexToBytes(shown.contentKey)) : whole;
}

/** Fills in the program that is named by its hash. The content hash then says whether the job had it. */
async function restoreReadyProgram(shown: ShownPackage): Promise<ShownPackage | Failure> {
  if (shown.ready === undefined) return shown;
  const ready = programOfHash(shown.ready);
  if (ready === undefined) return refused({ code: "newerProgram" });

  const source = utf8(await ready.source());
  if (!("parts" in shown)) {
    const { manifest, files } = decodePackage(shown.bytes);
    if (files.get(manifest.program)?.length !== 0) return FOREIGN;
    return { ...shown, bytes: encodePackage({ manifest, files: new Map(files).set(manifest.program, source) }) };
  }

  const manifest = shown.parts.find(({ index }) => index === 0);
  const program = manifest && readProgramName(manifest.bytes);
  if (!shown.parts.some(({ name, bytes }) => name === program && bytes.length === 0)) return FOREIGN;
  return { ...shown, parts: shown.parts.map((part) => (part.name === program ? { ...part, bytes: source } : part)) };
}

function readProgramName(manifest: Uint8Array): string | undefined {
  try {
    return parseManifest(readJson(manifest)).program;
  } catch {
    return undefined;
  }
}
