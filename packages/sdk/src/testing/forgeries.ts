import {
  encodePackage,
  type Package,
  type Request,
  type ShownPart,
  type ShownParts,
  utf8,
} from "@quorate/core/internal";
import type { Hex } from "viem";
import type { Certificate, ShownPackage } from "../verify/parse/certificate.ts";

/** A certificate that makes a false claim. */
export type Forgery = {
  /** What was forged. */
  readonly name: string;
  readonly certificate: Certificate;
  /** The expected rejection. */
  readonly reason: RegExp;
};

/** Certificates to forge from. */
export type Genuine = {
  /** Shows everything. */
  readonly everything: Certificate;
  /** The same job, without its data. */
  readonly program: Certificate;
  /** Another job, showing everything. */
  readonly another: Certificate;
  /** Program and data of the job. */
  readonly pkg: Package;
};

const OTHER_RESULT = /accepted a different result/;
const OTHER_PACKAGE = /don't belong to this job/;
const NO_PART = /isn't part of it/;
const NO_JOB = /has no such job/;
const OTHER_MARKET = /isn't the one you trust/;

/** Builds certificates with a forged result, program, data, job or chain. */
export function buildForgeries({ everything, program, another, pkg }: Genuine): readonly Forgery[] {
  const forge = (name: string, reason: RegExp, change: Partial<Certificate>, from = everything): Forgery => ({
    name,
    reason,
    certificate: { ...from, ...change },
  });
  const { result, request, resultKey } = everything;
  const { package: _, ...resultOnly } = everything;
  const { manifest, files } = pkg;
  const repacked = (other: Package): Partial<Certificate> => ({
    package: { ...everything.package, ready: undefined, bytes: encodePackage(other) } as ShownPackage,
  });
  const { hashes, parts } = program.package as ShownParts;
  // Inline a program that is referenced by hash, so that each forgery fails for its own reason.
  const shown = { hashes, parts: parts.map((part) => ({ ...part, bytes: files.get(part.name) ?? part.bytes })) };
  const [settings, file] = shown.parts as [ShownPart, ShownPart];
  const partly = (parts: readonly ShownPart[], hashes = shown.hashes): Partial<Certificate> => ({
    package: { hashes, parts },
  });
  return [
    forge("another result", OTHER_RESULT, { result: utf8("43\n") }),
    forge("a result without its end", OTHER_RESULT, { result: result.subarray(0, -1) }),
    forge("a result with something added", OTHER_RESULT, { result: Uint8Array.of(...result, 10) }),
    forge("no result", OTHER_RESULT, { result: new Uint8Array() }),
    forge("the result of another job under its key", OTHER_RESULT, { resultKey: another.resultKey }),
    forge("another result key", OTHER_RESULT, { resultKey: flip(resultKey) }),
    forge("another job", OTHER_RESULT, { request: another.request }, resultOnly),
    forge("another job with its program and data", OTHER_RESULT, {
      request: another.request,
      package: another.package,
    }),
    forge("another job with the program of this one", OTHER_PACKAGE, { request: another.request }),
    ...Object.entries(request).map(([member, value]) =>
      forge(
        `a request with another ${member}`,
        NO_JOB,
        { request: { ...request, [member]: changed(value) } as Request },
        resultOnly,
      ),
    ),
    forge(
      "another program",
      OTHER_PACKAGE,
      repacked({ manifest, files: new Map(files).set(manifest.program, utf8("1")) }),
    ),
    forge("other data", OTHER_PACKAGE, repacked({ manifest, files: new Map(files).set("people.csv", utf8("1")) })),
    forge("other options", OTHER_PACKAGE, repacked({ manifest: { ...manifest, args: ["x"] }, files })),
    forge("program and data of another job", OTHER_PACKAGE, { package: another.package }),
    forge("another program without its data", NO_PART, partly([settings, { ...file, bytes: utf8("print(42)") }])),
    forge("a program that is another file of the job", NO_PART, partly([settings, { ...file, name: "other.js" }])),
    forge("options of another run", NO_PART, partly([{ ...settings, bytes: utf8("{}") }, file])),
    forge("a program without its options", NO_PART, partly([file])),
    forge("options without their program", /without the program/, partly([settings])),
    forge("a list of hashes of one's own", NO_PART, partly(shown.parts, [...shown.hashes].reverse())),
    forge("another market", OTHER_MARKET, { market: flip(everything.market) }),
    forge("another chain", OTHER_MARKET, { chainId: everything.chainId + 1 }),
  ];
}

/** Changes the last hex digit. The result is lowercase, because a changed address has a different checksum. */
function flip(hex: Hex): Hex {
  return `${hex.slice(0, -1).toLowerCase()}${hex.endsWith("0") ? "1" : "0"}` as Hex;
}

function changed(value: unknown): unknown {
  if (typeof value === "string") return flip(value as Hex);
  return typeof value === "bigint" ? value + 1n : (value as number) + 1;
}
