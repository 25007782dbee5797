import { equalBytes } from "@quorate/core/internal";
import { differsBeyondTraps, mayBeBrowserFault } from "../common/browser-fault.ts";
import type { PackageRunner } from "../programs/preview-package.ts";
import type { ParsedJob } from "./parse/parse-job.ts";

/** What running a job's program again showed. */
export type Rerun =
  | { readonly outcome: "same" | "different" | "hidden" | "browserFault" }
  | { readonly outcome: "unfinished"; readonly detail: string };

/** Runs a certificate's program on its data, with `run` or in this process. */
export async function rerun(
  { certificate, pkg, shows }: ParsedJob,
  run: PackageRunner | undefined,
  signal: AbortSignal | undefined,
): Promise<Rerun> {
  if (pkg === undefined || shows !== "everything") return { outcome: "hidden" };

  const [{ previewPackage }, { addLauncher }] = await Promise.all([
    import("../programs/preview-package.ts"),
    import("../programs/add-launcher.ts"),
  ]);
  const ended = await previewPackage(addLauncher(pkg), { run, signal });
  if (ended.kind === "report") return { outcome: "unfinished", detail: ended.detail };
  if (ended.kind === "ok" && equalBytes(ended.output, certificate.result)) return { outcome: "same" };

  const isExcused = mayBeBrowserFault(ended) && !differsBeyondTraps(ended, certificate.result);
  return { outcome: isExcused ? "browserFault" : "different" };
}
