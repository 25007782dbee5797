import { type Package, programHashOf } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import { readProject } from "@quorate/sandbox/internal/project";
import type { CertificateShows } from "@quorate/sdk";
import { canShowBallots, hasOriginalHash, isPlainReading, readTableRecord } from "@quorate/sdk/internal";

/** What a certificate reveals about a project's files or a job's table, or can't prove of it. */
export function findDisclosureWarning(pkg: Package, shows: Exclude<CertificateShows, "result">): string | undefined {
  if (shows === "program") {
    const { launcher, project } = readProject(pkg) ?? {};
    const own = launcher === undefined ? undefined : project?.files.filter(({ isDependency }) => !isDependency);
    const names = own?.map(({ path }) => path.replace("/project/", ""));
    if (names !== undefined)
      return `The program includes these files, so this certificate shows them: ${names.join(", ")}`;

    const isMapped = readTableRecord(pkg)?.tables.some(({ choices }) => !isPlainReading(choices));
    return isMapped
      ? "This certificate hides how the table was read. If you announced a mapping or table options, readers need --show everything."
      : undefined;
  }

  if (hasOriginalHash(pkg))
    return (
      "An earlier release put the original table's hash into this job. With it, readers can test guesses at what you " +
      "left out, such as who cast each ballot. If that's secret, don't share this certificate, and run the job again."
    );

  const isCount = pkg.files.has(pkg.manifest.program) && programOfHash(programHashOf(pkg))?.name === "stv";
  return isCount && !canShowBallots(pkg)
    ? "This certificate shows ballots whose order, IDs or weights can reveal who voted how. If the vote was secret, " +
        "don't share it, and certify it with --show program."
    : undefined;
}
