import type { Package } from "@quorate/core";
import type { CertificateShows } from "@quorate/sdk";
import { hasOriginalHash, isPlainReading, readTableRecord } from "@quorate/sdk/internal";

/** What a certificate reveals about a job's table, or can't prove of it. */
export function findTableWarning(pkg: Package, shows: Exclude<CertificateShows, "result">): string | undefined {
  if (shows === "program") {
    const isMapped = readTableRecord(pkg)?.tables.some(({ choices }) => !isPlainReading(choices));
    return isMapped
      ? "This certificate hides how the table was read. If you announced a mapping or table options, readers need --show everything."
      : undefined;
  }

  return hasOriginalHash(pkg)
    ? "An earlier release put the original table's hash into this job. With it, readers can test guesses at what you " +
        "left out, such as who cast each ballot. If that's secret, don't share this certificate, and run the job again."
    : undefined;
}
