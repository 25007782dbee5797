import { type Package, programFileOf, programHashOf } from "@quorate/core/internal";
import type { FixedDraw } from "@quorate/programs/internal";
import { sha256 } from "viem";

/**
 * Extracts everything that a draw depends on, other than its seed.
 *
 * @param pkg The draw, with or without its seed.
 * @param later The names of the settings that are only known after the list is locked.
 */
export function toFixedDraw(pkg: Package, later: readonly string[]): FixedDraw {
  const { manifest, files } = pkg;
  const program = programFileOf(pkg);
  const [list = new Uint8Array()] = [...files].flatMap(([name, bytes]) => (name === program ? [] : [bytes]));
  return {
    list: sha256(list).slice(2),
    program: programHashOf(pkg),
    settings: manifest.args.filter((arg) => !later.some((name) => arg.startsWith(`${name}=`))),
  };
}
