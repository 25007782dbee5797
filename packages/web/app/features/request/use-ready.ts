import type { Program } from "@quorate/programs";
import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { missingSetting } from "../../parts/program-words.ts";
import type { RequestDraft } from "./draft.ts";
import { getListSettings, withTableArgs } from "./fixed-list.ts";

/** The ready program of a form. */
export type Ready = {
  readonly program: Program;
  /** Who published it, if it isn't one of Quorate's. */
  readonly author: `0x${string}` | undefined;
  readonly settings: Readonly<Record<string, string>>;
  /** The settings that are bound to this list. */
  readonly later: Readonly<Record<string, string>>;
  /** What is missing, in words. */
  readonly problem: string | undefined;
  /** List and settings were fixed together: neither can change any more. */
  readonly isFixed: boolean;
  /** The seed isn't known yet, so the preview uses a placeholder. */
  readonly isTrial: boolean;
  /** Settings of a trial, one a line. */
  readonly args: string;
};

/** Placeholder settings, so that a preview can't be mistaken for the real draw. */
const STAND_INS = { number: "0".repeat(64), source: "a trial, no draw" } as const;

/**
 * The form's ready program and its settings. The programs load on first use.
 *
 * @returns Undefined for other programs, and until it is loaded.
 */
export function useReady(
  { source, example, published, args, later: fixed }: RequestDraft,
  list: Uint8Array | undefined,
  tableArgs?: readonly string[],
): Ready | undefined {
  const { data } = useQuery({
    queryKey: ["ready program", example, published],
    enabled: source === "ready" && example !== undefined,
    staleTime: Number.POSITIVE_INFINITY,
    // A setting can change this program's version, and its field has to keep the focus.
    placeholderData: (previous, query) =>
      [example, query?.queryKey[1]].every((id) => id?.startsWith("reward-root@")) ? previous : undefined,
    queryFn: async () => {
      // Named one by one, so that the bundle leaves out the rest of the package.
      const { findProgram, settingsOf, settingsProblem, argumentsOf, nativeFormat } = await import(
        "@quorate/programs/internal"
      );
      const programs = { settingsOf, settingsProblem, argumentsOf, nativeFormat };
      if (published === undefined) return { programs, program: findProgram(example ?? ""), author: undefined };
      const { readProgram } = await import("./published-program.ts");
      const program = await readProgram(published);
      return { programs, program, author: program.author };
    },
  });
  return useMemo(() => {
    if (source !== "ready" || data?.program === undefined) return undefined;
    const { programs, program, author } = data;
    const waiting = program.options.filter(({ comesLater }) => comesLater !== undefined);
    const typed = Object.entries(programs.settingsOf(args.split("\n")));
    const settings = Object.fromEntries(typed.filter(([name]) => !waiting.some((option) => option.name === name)));
    const later = getListSettings(fixed, list, withTableArgs(args.split("\n"), tableArgs));
    const missing = waiting.filter(({ name }) => !later[name]?.trim());
    const standIns = missing.map(({ name, comesLater = "number" }) => [name, STAND_INS[comesLater]]);
    const tried = { ...settings, ...later, ...Object.fromEntries(standIns) };
    const isBlt = list !== undefined && programs.nativeFormat(program, "", list) === "blt";
    return {
      program,
      author,
      settings,
      later,
      problem: missingSetting(program, tried, isBlt) ?? programs.settingsProblem(program, tried),
      isTrial: missing.length > 0,
      isFixed: missing.length === 0 && waiting.length > 0 && fixed?.fixed !== undefined,
      args: programs.argumentsOf(tried).join("\n"),
    };
  }, [source, data, args, fixed, list, tableArgs]);
}
