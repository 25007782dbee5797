import { withAnswer } from "@quorate/tables/internal";
import { spellSourceOption } from "../common/spell-option.ts";
import type { OptionSpelling } from "./types.ts";

/** Spells options as the members of a `ProgramSource`. */
export const SOURCE_SPELLING: OptionSpelling = {
  option: spellSourceOption,
  answer: (doubt, value) => `table: ${JSON.stringify(withAnswer({}, doubt, value))}`,
};
