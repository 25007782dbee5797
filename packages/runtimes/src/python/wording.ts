// The web app translates these, which needs each as one string, without code punctuation.

export const NO_PLOTS =
  'Plotting libraries such as matplotlib can\'t run here. Remove those lines, and print the numbers or write them to a CSV file. The ready program "chart" draws a bar chart from that file.';

export function describeUnmetVersion(wanted: string, found: string): string {
  return `The script's header asks for ${wanted}, but it starts with ${found}. Its result can differ from yours, so compare the preview before you pay.`;
}

export function describeUnmetHeader(from: string, to: string): string {
  return `No interpreter meets the script's header. It starts on ${from}. If it fails there, a preview can move it to ${to}. To choose, change the header so that one of them meets it.`;
}

export function describeLostAssignment(place: string): string {
  return `Check the result, because the chained assignment at ${place} changes nothing in pandas 3. Earlier versions could change the table. Assign to the table itself, or choose Python 3.11.`;
}

export function describeMissingPackage(name: string): string {
  return `The script's header asks for ${name}, which providers don't have. If it's pure Python, send its wheel with the data. Packages with C extensions can't run.`;
}

export const UNCLOSED_HEADER =
  "The script's header is ignored, so it doesn't choose a version. Begin each of its lines with #, even an empty one, and end it with # ///.";

export function describeUnreadableHeader(part: string): string {
  return `The script's header wasn't fully checked, because ${part} can't be read. Write it as PEP 723 describes.`;
}

export function describeVersionError(versions: string): string {
  return `It ran on ${versions}. If the script works on your computer, it may need another version.`;
}

export function describeRuntimeWarning(warning: string): string {
  return `Check the result, because the script warned: ${warning}`;
}

export function describeFallback(from: string, to: string): string {
  return `The script fails on ${from}, so it runs on ${to}. A rules hash only matches this job if it names that version.`;
}

export function describeSecondFailure(to: string, error: string): string {
  return `The script also fails on ${to}, with: ${error}`;
}

export function describeUnfinished(to: string): string {
  return `On ${to}, the script doesn't finish within its limits.`;
}

export function describeDifference(from: string): string {
  return `The result depends on the version. You get the one from ${from}.`;
}

export function describeLine(line: number, file: string | undefined): string {
  return file === undefined ? `Line ${line} of the output differs:` : `Line ${line} of ${file} differs:`;
}

export function describeBinaryFile(file: string): string {
  return `The file ${file} differs, in its values or only in its formatting.`;
}

export const MORE_DIFFERENCES = "More lines differ. Preview each version, and compare the numbers in their results.";

export const NO_LINE = "no such line";

export function describeNewerFailure(from: string, to: string, error: string): string {
  return `The script runs on ${from}. On ${to}, it fails with: ${error}`;
}

export function describeRandomResult(from: string, to: string): string {
  return `The script runs on ${from}. Its random numbers have no fixed seed, so its result can't be compared with ${to}.`;
}

export function describeUncompared(from: string, to: string): string {
  return `The script runs on ${from}. Its result wasn't compared with ${to}, and may differ there.`;
}

export function describeChoice(olderRange: string): string {
  return `To choose the newer version, give the script this header. For the older one, write ${olderRange} in it.`;
}
