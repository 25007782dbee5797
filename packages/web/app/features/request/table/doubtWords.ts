import type { Doubt } from "@quorate/tables";

/**
 * What the reader of tables asks, in words that mean the same wherever people live: "1.234" doesn't.
 *
 * @param doubt - Of a table.
 */
export function doubtWords(doubt: Doubt): Doubt {
  const { option, column, readings } = doubt;
  if (option === "decimal") {
    const point = { value: ".", meaning: "A point: 1.5 is one and a half" };
    const comma = { value: ",", meaning: "A comma: 1,5 is one and a half" };
    return { ...doubt, question: `What marks the decimals in “${column}”?`, readings: [point, comma] };
  }
  if (option === "dates") return { ...doubt, question: `Which day is this, in “${column}”?` };
  if (option === "encoding") return { ...doubt, question: "Which spelling is right?" };
  if (option !== "sheet") return doubt;
  const named = readings.map(({ value, meaning }) => ({ value, meaning: `${value}: ${meaning}` }));
  return { ...doubt, question: "Which sheet do you mean?", readings: named };
}
