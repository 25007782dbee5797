/** A data provider's unit is `quorate-domain`, and an installed one may run `domain start`. */
export const DATA_PROVIDER_UNIT_NAME = "domain";

/** Turns that command line into `data-provider start`. Any other stays as it is. */
export function translateUnitCommand(argv: readonly string[]): readonly string[] {
  let at = 0;
  while (argv[at]?.startsWith("--")) at += argv[at] === "--json" || argv[at]?.includes("=") ? 1 : 2;

  return argv[at] === DATA_PROVIDER_UNIT_NAME && argv[at + 1] === "start" ? argv.with(at, "data-provider") : argv;
}
