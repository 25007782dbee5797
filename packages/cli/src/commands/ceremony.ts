import type { Command } from "commander";
import { lazyAction } from "../framework/action.ts";

/** `quorate ceremony`: the trusted setup that makes the keys for zero-knowledge queries. */
export function ceremonyCommand(command: Command): void {
  command
    .command("contribute <folder>")
    .description("add your secret to a ceremony's keys, or start a new ceremony")
    .requiredOption("--name <name>", "your name, as the market's members will see it")
    .option("--phase1 <file>", "local copy of the phase 1 file (default: download the public one)")
    .option("--hash <hex>", "published BLAKE2b hash of the phase 1 file, if it isn't the public one")
    .option("--own-randomness <file>", "more entropy to mix in, such as dice rolls")
    .action(lazyAction(async () => (await loadActions()).contribute));
  command
    .command("close <folder>")
    .description("add the beacon, and write the final keys, verifiers and transcript")
    .requiredOption("--beacon <hex>", "the announced random value, such as the hash of a block")
    .action(lazyAction(async () => (await loadActions()).close));
  command
    .command("check <folder>")
    .description("verify a ceremony's keys, and list who contributed")
    .action(lazyAction(async () => (await loadActions()).check));
}

async function loadActions(): Promise<typeof import("../ceremony/actions.ts")> {
  // Explains how to install the proof package, if it's missing.
  await (await import("../query/queries.ts")).loadQueries();
  return await import("../ceremony/actions.ts");
}
