import { shellWord } from "@quorate/core/internal";
import type { OptionSpelling } from "./types.ts";

/** The option that sends a file, ready to be typed. */
export function spellData(text: string, spelling: OptionSpelling): string {
  const isFlag = spelling.option("data").startsWith("-");
  return spelling.option("data", isFlag ? shellWord(text) : text);
}
