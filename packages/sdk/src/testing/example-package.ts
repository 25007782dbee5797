import { fuelFor, type Package, utf8 } from "@quorate/core/internal";
import { argumentsOf, type Program } from "@quorate/programs";
import { newestEngine } from "@quorate/sandbox/internal";

/**
 * Packages a ready program with its example, as the command line does.
 *
 * @param changes Overrides the table or the settings.
 */
export async function examplePackage(program: Program, changes: Partial<Program["example"]> = {}): Promise<Package> {
  const { file, text, options } = { ...program.example, ...changes };
  const name = `${program.name}.js`;
  const limits = { fuel: fuelFor(60_000), memoryBytes: 256 * 2 ** 20, outputBytes: 4 * 2 ** 20, wallTimeMs: 60_000 };
  return {
    manifest: {
      version: 1,
      engine: newestEngine("quickjs"),
      program: name,
      args: argumentsOf(options),
      env: {},
      limits,
    },
    files: new Map([
      [name, utf8(await program.source())],
      [file, utf8(text)],
    ]),
  };
}
