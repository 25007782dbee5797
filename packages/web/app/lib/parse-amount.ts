import { numberReadings, readAmount, readNumber, type Typed, writeNumber } from "@quorate/core/internal";
import { count, type Unit } from "./format.ts";

/** Parses a typed amount like `readAmount`, but states its problem as whole sentences that the app can translate. */
export function parseAmount(text: string, unit: Unit): Typed<bigint> {
  const { value } = readAmount(text, unit);
  return value === undefined ? { problem: describeProblem(text, unit) } : { value };
}

function describeProblem(text: string, { symbol, decimals }: Unit): string {
  const [one, other] = numberReadings(text).readings.map(writeNumber);
  if (other !== undefined) return `This can mean ${one} or ${other}. Write it one of these two ways.`;
  const { value } = readNumber(text, symbol);
  if (value === undefined) return `Enter an amount in ${symbol}.`;
  if (value.startsWith("-")) return "Enter an amount of 0 or more.";
  return (value.split(".")[1] ?? "").length > decimals
    ? `Round it to ${count(decimals, "decimal place")}.`
    : "This is more than the market can hold.";
}
