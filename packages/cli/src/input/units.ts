import { type Address, FatalError, numberReadings, readDay, readNumber, withoutSpaces } from "@quorate/core/internal";
import { getAddress, isAddress } from "viem";

/** Nothing in the market lasts longer, and sums of such durations can't lose precision. */
const MAX_DURATION_S = 10 * 365 * 86_400;

/**
 * Parses a duration such as `90s`, `15m`, `1.5h` or `1d` into seconds. `what` names the value in errors.
 *
 * @throws FatalError `USAGE_DURATION`
 */
export function parseDuration(text: string, what: string): number {
  const refuse = (why: string): never => {
    throw new FatalError("USAGE_DURATION", `${what} can't be taken as a duration: "${text}" ${why}`);
  };
  const { whole: seconds, isExact } = parseMeasure(text, { s: 1, m: 60, h: 3_600, d: 86_400 }, refuse) ?? {};
  if (seconds === undefined) return refuse("isn't a number with s, m, h or d. For example, write 30m.");
  if (!isExact) return refuse("isn't a whole number of seconds. Round it.");
  return seconds > MAX_DURATION_S ? refuse("is longer than ten years. Shorten it.") : seconds;
}

/**
 * Parses a size such as `512k`, `64M` or `1.5G` into bytes, rounded down. No unit means bytes.
 *
 * @throws FatalError `USAGE_SIZE`
 */
export function parseSize(text: string, what: string, max: number): number {
  const refuse = (why: string): never => {
    throw new FatalError("USAGE_SIZE", `${what} can't be taken as a size: "${text}" ${why}`);
  };
  const units = { "": 1, k: 1024, K: 1024, M: 1024 ** 2, G: 1024 ** 3 };
  const { whole: bytes, isExact } = parseMeasure(text, units, refuse) ?? {};
  const isPartOfByte = !isExact && !/[kKMG]/.test(text);
  if (bytes === undefined || isPartOfByte)
    return refuse("isn't a number of bytes, or one with k, M or G. For example, write 64M.");
  if (bytes >= 1 && bytes <= max) return bytes;
  return refuse(`is not between 1 byte and ${max / 1024 ** 2}M. Choose a size in that range.`);
}

/** Parses a number with a unit into the smallest unit. Undefined for an unknown unit or a negative number. */
function parseMeasure(
  text: string,
  units: Readonly<Record<string, number>>,
  refuse: (why: string) => never,
): { readonly whole: number; readonly isExact: boolean } | undefined {
  const { readings, unit } = numberReadings(text);
  const factor = Object.hasOwn(units, unit) ? units[unit] : undefined;
  if (factor === undefined || readings.length === 0) return undefined;
  const { value, problem } = readNumber(text);
  if (problem !== undefined) return refuse(problem);

  // In floating point, 1.1 * 3600 isn't a whole number.
  const [whole, fraction = ""] = value.split(".");
  const scale = 10n ** BigInt(fraction.length);
  const scaled = BigInt(`${whole}${fraction}`) * BigInt(factor);
  return scaled < 0n ? undefined : { whole: Number(scaled / scale), isExact: scaled % scale === 0n };
}

/** Formats whole seconds in a form that {@link parseDuration} accepts. */
export function toDurationFlag(seconds: number): string {
  if (seconds % 3_600 === 0) return `${seconds / 3_600}h`;
  return seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
}

/** Formats bytes in a form that {@link parseSize} accepts, rounded down to whole MiB from 1 MiB up. */
export function toSizeFlag(bytes: number): string {
  if (bytes % 1024 ** 3 === 0) return `${bytes / 1024 ** 3}G`;
  return bytes < 1024 ** 2 ? String(bytes) : `${Math.floor(bytes / 1024 ** 2)}M`;
}

/**
 * Parses an integer within inclusive bounds. Its digits may be grouped.
 *
 * @throws FatalError `USAGE_NUMBER`
 */
export function parseInteger(text: string, what: string, min: number, max: number): number {
  const { value, problem } = readNumber(text, "");
  if (problem !== undefined && /\d/.test(text))
    throw new FatalError("USAGE_NUMBER", `${what} can't be taken as a number: "${text}" ${problem}`);
  const number = Number(value);
  if (problem === undefined && Number.isInteger(number) && number >= min && number <= max) return number;
  throw new FatalError("USAGE_NUMBER", `${what} "${text}" is not a whole number from ${min} to ${max}.`);
}

/**
 * Parses a percentage with up to two decimals into basis points. The maximum is in percent.
 *
 * @throws FatalError `USAGE_PERCENT`
 */
export function parsePercent(text: string, what: string, max: number): number {
  const { value, problem } = readNumber(text, "%");
  if (problem !== undefined)
    throw new FatalError("USAGE_PERCENT", `${what} can't be taken as a percentage: "${text}" ${problem}`);
  if (/^\d+(\.\d{1,2})?$/.test(value) && Number(value) <= max) return Math.round(Number(value) * 100);
  throw new FatalError(
    "USAGE_PERCENT",
    `${what} "${text}" is not a percentage from 0 to ${max} with at most two decimals. For example, write 12.5.`,
  );
}

/**
 * Parses an address, and returns it checksummed. Spaces are ignored, and mixed case must have a valid checksum.
 *
 * @throws FatalError `USAGE_ADDRESS`
 */
export function parseAddress(text: string, what: string): Address {
  const plain = withoutSpaces(text);
  if (!isAddress(plain, { strict: false })) {
    throw new FatalError("USAGE_ADDRESS", `${what} "${text}" is not an address: 0x and 40 hex digits. Check it.`);
  }
  const isOneCase = /^0x[0-9a-f]*$/.test(plain) || /^0x[0-9A-F]*$/.test(plain);
  if (!isOneCase && !isAddress(plain)) {
    throw new FatalError(
      "USAGE_ADDRESS",
      `${what} "${text}" has a wrong checksum: a digit is mistyped. Copy the address again.`,
    );
  }
  return getAddress(plain);
}

/**
 * Parses `YYYY-MM-DD` or another unambiguous date, and returns it as `YYYY-MM-DD`.
 *
 * @throws FatalError `USAGE_DATE`
 */
export function parseDay(text: string, what: string): string {
  const { value, problem } = readDay(text);
  if (problem !== undefined)
    throw new FatalError("USAGE_DATE", `${what} can't be taken as a day: "${text}" ${problem}`);
  return value;
}

/** Describes a duration in words. A negative one counts as zero. */
export function formatDuration(seconds: number): string {
  const left = Math.max(0, Math.round(seconds));
  if (left < 120) return `${left} s`;
  if (left < 7_200) return `${Math.round(left / 60)} min`;
  return left < 172_800 ? `${Math.round(left / 3_600)} h` : `${Math.round(left / 86_400)} d`;
}

/** Rounds an estimate up to two significant digits. */
export function roundUp(amount: bigint): bigint {
  const unit = 10n ** BigInt(Math.max(0, String(amount).length - 2));
  return ((amount + unit - 1n) / unit) * unit;
}
