import { utf8 } from "@quorate/core/internal";
import * as z from "zod";
import { checkSchema } from "../common/check-schema.ts";
import { MAX_LABEL } from "../common/schemas.ts";
import { withPlainJson } from "../common/with-plain-json.ts";
import type { JobClient } from "../jobs/client.ts";
import { getAutoLimits } from "../jobs/limits.ts";
import { RUN_OPTIONS } from "../jobs/option-names.ts";
import { getDrawSettings } from "../jobs/prepare/draw.ts";
import type { JobDraft } from "../jobs/prepare/types.ts";
import { JOB_OPTIONS } from "../jobs/steps/request/job-options.ts";
import type { RunParameters } from "../jobs/types.ts";
import type { OpenedLink } from "../verify/read/read-link.ts";
import { requireNoPrivateFilters } from "./link-notes.ts";
import { getLinkDraw } from "./link-steps.ts";
import type { LinkTableOptions } from "./package-link-job.ts";
import { runLinkJob } from "./run-link-job.ts";
import type { LinkChoice, RunLinkOptions, RunLinkOutput } from "./types.ts";

/** Parameters of {@link runLink}. Amounts are in base units. */
export type RunLinkParameters = LinkChoice &
  Pick<RunParameters, "options" | "maxTotal" | "secondPanel"> & {
    /** The content of the table, or of a BLT file. */
    readonly data: string | Uint8Array;
    /** What you add to the link's rules. Readers are warned of whatever changes a ballot. */
    readonly table?: LinkTableOptions | undefined;
  };

const withNames = (names: object): z.ZodObject =>
  z.strictObject(Object.fromEntries(Object.keys(names).map((name) => [name, z.unknown().optional()])));

const parametersSchema = z.strictObject({
  link: z.string(),
  shows: z.enum(["program", "everything"]).optional(),
  data: z.union([z.string(), z.instanceof(Uint8Array)], "expected text or bytes"),
  table: z.strictObject({ mapping: z.looseObject({}).optional(), encoding: z.string().optional() }).optional(),
  options: withNames(JOB_OPTIONS),
  maxTotal: z.bigint().optional(),
  secondPanel: z.boolean().optional(),
} satisfies Record<keyof RunLinkParameters, z.ZodType>);

const callback = z.function().optional();
const optionsSchema = withNames(RUN_OPTIONS).extend({ confirmPlan: callback, onPublish: callback });

/**
 * Runs a link's job on a table, with the announced rules, and shows its result on the link. A draw's list is locked
 * first. After a crash or an abort, the same call continues, and pays for no job twice.
 *
 * @throws FatalError `INVALID_OPTIONS`, `LINK_INVALID`, `LINK_RULES_DIFFER`, `LINK_FULL`, `TABLE_UNREADABLE`,
 *   `USAGE_PROGRAM` for an open question about the table, `RUN_DECLINED`; RetryableError `LINK_NOT_FOUND`; what
 *   `runJob` throws.
 */
export async function runLink(
  client: JobClient,
  parameters: RunLinkParameters,
  options: RunLinkOptions = {},
): Promise<RunLinkOutput & { readonly warnings: readonly string[] }> {
  checkSchema("runLink", parametersSchema, parameters);
  checkSchema("runLink", optionsSchema, options, { second: parametersSchema });
  const { link, shows, data, table, ...terms } = parameters;

  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const output = await runLinkJob(
    client,
    {
      link,
      shows,
      warn,
      async load(opened, notes) {
        if (table?.mapping === undefined) await requireNoPrivateFilters(notes);

        const bytes = typeof data === "string" ? utf8(data) : data;
        return { ...terms, ...(await loadJob(client, opened, bytes, table)), warn };
      },
    },
    options,
  );
  return withPlainJson({ ...output, warnings });
}

async function loadJob(
  { client, relays, confirmations = 1 }: JobClient,
  { announcement }: OpenedLink,
  data: Uint8Array,
  table: LinkTableOptions | undefined,
): Promise<Omit<JobDraft, "options">> {
  // It imports the table reader, which a page with a link's rules doesn't need.
  const { packageLinkJob } = await import("./package-link-job.ts");
  const pkg = await packageLinkJob(announcement, data, table);

  const label = announcement.name.slice(0, MAX_LABEL);
  const draw = getLinkDraw(announcement);
  const network = { chainId: client.chainId, agreement: client.agreement, relays: [...relays.urls], confirmations };
  return {
    package: pkg,
    autoLimits: getAutoLimits(undefined, pkg.manifest.limits),
    label,
    draw: draw && { ...draw, ...getDrawSettings(network), label },
  };
}
