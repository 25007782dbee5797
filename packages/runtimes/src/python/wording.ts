// The web app translates these, which needs each as one string, without code punctuation.

export const NO_PLOTS =
  'Plotting libraries such as matplotlib can\'t run here. Remove those lines, and print the numbers or write them to a CSV file. The ready program "chart" draws a bar chart from that file.';

export function describeVersionError(versions: string): string {
  return `It ran on ${versions}. If the script works on your computer, it may need another version.`;
}
