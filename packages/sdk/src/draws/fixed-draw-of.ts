import { type Package, programFileOf, programHashOf } from "@quorate/core";
import type { FixedDraw } from "@quorate/programs";
import { sha256 } from "viem";

/**
 * What a draw depends on beside its number.
 *
 * @param pkg The draw, with or without its number.
 * @param later Names of the settings that may only come once the list is fixed.
 */
export function fixedDrawOf(pkg: Package, later: readonly string[]): FixedDraw {
  const { manifest, files } = pkg;
  const program = programFileOf(pkg);
  const [list = new Uint8Array()] = [...files].flatMap(([name, bytes]) => (name === program ? [] : [bytes]));
  return {
    list: sha256(list).slice(2),
    program: programHashOf(pkg),
    settings: manifest.args.filter((arg) => !later.some((name) => arg.startsWith(`${name}=`))),
  };
}
