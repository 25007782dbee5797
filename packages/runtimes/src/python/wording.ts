// The web app translates these, which needs each as one string, without code punctuation.

export const NO_PLOTS =
  'Plotting libraries such as matplotlib can\'t run here. Remove those lines, and print the numbers or write them to a CSV file. The ready program "chart" draws a bar chart from that file.';

export function describeUnmetVersion(wanted: string, found: string): string {
  return `The script's header asks for ${wanted}, but it starts with ${found}. Its result can differ from yours, so compare the preview before you pay.`;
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
