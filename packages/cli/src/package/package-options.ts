import { FatalError, MAX_MEMORY_BYTES, MAX_OUTPUT_BYTES } from "@quorate/core/internal";
import type { OptionSpelling, ProgramSource } from "@quorate/sdk/internal/node";
import { toFlag } from "@quorate/tables/internal";
import { parseDuration, parseInteger, parseSize } from "../input/units.ts";

/** Options that build a package from files. */
export type PackageOptions = {
  readonly project?: boolean;
  readonly runtime?: string;
  readonly data?: readonly string[];
  readonly stdin?: string;
  readonly arg?: readonly string[];
  readonly env?: readonly string[];
  /** Defaults to the fuel for the wall time. */
  readonly fuel?: string;
  /** The default depends on the program's language. */
  readonly memory?: string;
  /** Defaults to 4 MiB. */
  readonly output?: string;
  /** Defaults to one minute. */
  readonly wallTime?: string;
};

const FLAGS: Readonly<Record<string, string>> = { args: "arg", settings: "set", columns: "column" };

/** Makes the SDK's messages name flags. */
export const FLAG_SPELLING: OptionSpelling = {
  option(name, value) {
    const flag = `--${FLAGS[name] ?? name.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`;
    return value === undefined ? flag : `${flag} ${value}`;
  },
  answer: toFlag,
};

/**
 * Parses the flags of a package.
 *
 * @throws FatalError `USAGE_ENV`, `USAGE_NUMBER`, `USAGE_SIZE`, `USAGE_DURATION`
 */
export function parsePackageOptions(options: PackageOptions): Omit<ProgramSource, "program"> {
  const { project, runtime, data, stdin, arg, env = [], fuel, memory, output, wallTime } = options;
  const limits = {
    fuel: fuel === undefined ? undefined : parseInteger(fuel, "--fuel", 1, Number.MAX_SAFE_INTEGER),
    memoryBytes: memory === undefined ? undefined : parseSize(memory, "--memory", MAX_MEMORY_BYTES),
    outputBytes: output === undefined ? undefined : parseSize(output, "--output", MAX_OUTPUT_BYTES),
    wallTimeMs: wallTime === undefined ? undefined : parseDuration(wallTime, "--wall-time") * 1_000,
  };
  return { project, runtime, data, stdin, args: arg, env: Object.fromEntries(env.map(parseVariable)), limits };
}

function parseVariable(text: string): [string, string] {
  const at = text.indexOf("=");
  if (at < 1) throw new FatalError("USAGE_ENV", `"${text}" is not a variable. Write NAME=VALUE.`);
  return [text.slice(0, at), text.slice(at + 1)];
}
