import { FatalError, readNumber, writeNumber } from "@quorate/core/internal";
import type { Command } from "commander";

/** Placeholders in the help that stand for a number, with or without a unit. */
const NUMERIC = /<(amount|values?|number|n|q|gwei|percent|duration|size|units|ms|calls|blocks|port|line)(\.\.\.)?>/;

/**
 * Makes the point in a command's numeric arguments and options unambiguous, as scripts expect: `1.125` becomes
 * `1.1250`.
 */
export function useDecimalPoint(command: Command): void {
  const rewrite = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(rewrite);
    return typeof value === "string" ? value.replace(/(?<=^[^\d.,]*)\d+\.\d+(?=[^\d.,]*$)/, writeNumber) : value;
  };
  for (const [n, argument] of command.registeredArguments.entries())
    if (NUMERIC.test(`<${argument.name()}>`)) command.processedArgs[n] = rewrite(command.processedArgs[n]);
  for (const option of command.options) {
    const name = option.attributeName();
    // A document number is text, and a chain ID is a number.
    const isNumeric = name === "chainId" || (name !== "document" && NUMERIC.test(option.flags));
    const value: unknown = command.getOptionValue(name);
    if (isNumeric && value !== undefined)
      command.setOptionValueWithSource(name, rewrite(value), command.getOptionValueSource(name));
  }
}

/**
 * Rejects ambiguous or invalid numbers before a command makes an RPC call or prompts. It checks the placeholders
 * `<amount>`, `<value>` and `<values...>`.
 *
 * @throws FatalError `USAGE_AMOUNT`, `VALUE_INVALID`
 */
export function checkNumericOptions(command: Command): void {
  const given = [
    ...command.registeredArguments.map((argument, n) => ({
      what: `The ${argument.name()}`,
      placeholder: `<${argument.name()}>`,
      value: command.processedArgs[n] as unknown,
    })),
    ...command.options.map((option) => ({
      what: option.long ?? option.flags,
      placeholder: option.flags,
      value: command.getOptionValue(option.attributeName()) as unknown,
    })),
  ];
  for (const { what, placeholder, value } of given) {
    const [, kind] = /<(amount|value)s?(\.\.\.)?>/.exec(placeholder) ?? [];
    if (kind === undefined) continue;
    for (const text of [value].flat()) {
      // `withdraw all`
      if (typeof text !== "string" || text === "all") continue;
      const { problem } = readNumber(text);
      if (problem !== undefined)
        throw new FatalError(
          kind === "amount" ? "USAGE_AMOUNT" : "VALUE_INVALID",
          `${what} can't be taken as a number: "${text}" ${problem}`,
        );
    }
  }
}
