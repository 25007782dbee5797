import {
  type DrawSource,
  type FixedDraw,
  type Program,
  parseSeedSource,
  readDrawSource,
  type SeedSource,
  settingsOf,
} from "@quorate/programs/internal";
import type { Address } from "viem";

/** A job that ran a program with a seed. */
export type DrawJob = {
  /** The program that ran, recognized by its hash. It has an option for a seed. */
  readonly program: Pick<Program, "options" | "sha256">;
  /** All arguments of the manifest, in their order. */
  readonly args: readonly string[];
  /** SHA-256 of the list, in hex without `0x`. */
  readonly listHash: string;
  /** Account that requested the job. */
  readonly requester: Address;
  /** Chain of the market that the reader trusts. One registry serves all markets of a chain. */
  readonly chainId: number;
};

/** What a draw's arguments say about its seed. */
export type DrawClaim = Pick<DrawJob, "requester" | "chainId"> & {
  /** What had to be locked before anyone knew the seed. */
  readonly locked: FixedDraw;
  readonly seed: string;
  /** The seed's source as the job spells it. */
  readonly from: string;
  /** A commitment in the registry, or a plain transaction. Undefined if the seed was typed. */
  readonly source: SeedSource | DrawSource | undefined;
  /** It has a setting twice, or one that its program doesn't have. */
  readonly isAmbiguous: boolean;
};

/** Splits a draw's arguments into its seed, the seed's source, and the rest. */
export function parseDrawClaim({ program, args, listHash, requester, chainId }: DrawJob): DrawClaim {
  const [seedName = "", fromName = ""] = ["number", "source"].map(
    (kind) => program.options.find(({ comesLater }) => comesLater === kind)?.name,
  );
  const settings = settingsOf(args);
  const { [seedName]: seed = "", [fromName]: from = "" } = settings;

  const names = Object.keys(settings);
  const isKnown = (name: string): boolean => program.options.some((option) => option.name === name);
  const others = args.filter((arg) => ![seedName, fromName].some((name) => arg.startsWith(`${name}=`)));
  return {
    requester,
    chainId,
    locked: { list: listHash, program: program.sha256, settings: others },
    seed,
    from,
    source: parseSeedSource(from) ?? readDrawSource(from),
    isAmbiguous: names.length !== args.length || !names.every(isKnown),
  };
}
