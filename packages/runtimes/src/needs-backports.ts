/** Values that pandas 1.5 doesn't know, each with the places where it's passed. */
const BACKPORTS: readonly (readonly [place: RegExp, value: RegExp])[] = [
  [/\bformat["']?\s*[=:]\s*/, /["'](mixed|ISO8601)["']/],
  [/\b((resample|asfreq|to_offset)\(|(freq|rule)\s*=)\s*/, /["']\d*(B?[MQY]E|SME)(-\w+)?["']/],
];

/** Whether a pandas script passes such a value, directly or in a variable. Other scripts keep their rules hashes. */
export function needsBackports(source: string): boolean {
  const code = source.replace(/^[ \t]*#.*/gm, "");
  return BACKPORTS.some(
    ([place, value]) => value.test(code) && new RegExp(`${place.source}(${value.source}|[a-zA-Z_])`).test(code),
  );
}
