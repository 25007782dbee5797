import type { Package } from "@quorate/core";
import { type LinkSource, openLink, planLinkJob } from "@quorate/sdk/internal/links";
import type { Context } from "../../framework/context.ts";
import type { ProgramOptions } from "../../package/load-package.ts";
import { getLinkClient } from "./link-client.ts";
import { toLinkFlags } from "./link-options.ts";

/** The program and options of a link for `job preview`, and a check of its rules. Anyone may preview a link. */
export async function preparePreview(
  context: Context,
  source: LinkSource,
  typed: ProgramOptions,
): Promise<{ readonly program: string; readonly options: ProgramOptions; requireRules(pkg: Package): Promise<void> }> {
  const opened = await openLink(await getLinkClient(context), source, { signal: context.signal });
  const { requester } = opened.announcement;

  return {
    ...toLinkFlags(context.home, opened, typed),
    async requireRules(pkg) {
      const { warnings } = await planLinkJob({ ...opened, results: [] }, { requester, pkg });
      for (const warning of warnings) context.output.warn(warning);
    },
  };
}
