import { FatalError, type Package } from "@quorate/core";
import { interpretedBy, loadRuntime, runtimeOf, runtimes, withInterpreter } from "@quorate/runtimes/internal";

/**
 * Adds the interpreter that a package only names, or the one that a stored batch's script stands for. Each is downloaded
 * once, from the app's host.
 *
 * @throws FatalError `RUNTIME_DAMAGED`.
 */
export async function interpreted(pkg: Package): Promise<Package> {
  const { program } = pkg.manifest;
  const byDefault = runtimeOf(program, pkg.files);
  const whole = byDefault ? interpretedBy(await loadRuntime(byDefault.name), pkg) : await withInterpreter(pkg);

  const runtime = byDefault ?? runtimes.find((each) => each.program === program);
  const isDamaged = Object.entries(whole.manifest.shared ?? {}).some(
    ([name, { bytes }]) => whole.files.has(name) && whole.files.get(name)?.length !== bytes,
  );
  if (runtime !== undefined && isDamaged) {
    throw new FatalError(
      "RUNTIME_DAMAGED",
      `This site didn't send ${runtime.title} as it should. Its owner has to serve assets/*.br with Content-Encoding: br. Until then, use the command line for ${runtime.title}.`,
    );
  }
  return whole;
}
