import { FatalError } from "@quorate/core";
import { findProgram } from "@quorate/programs/internal";
import { checkSchema } from "../common/check-schema.ts";
import { withPlainJson } from "../common/with-plain-json.ts";
import type { JobClient } from "../jobs/client.ts";
import { hashJobCall } from "../jobs/find/call-hash.ts";
import type { RunOptions } from "../jobs/types.ts";
import { type AnnouncedLink, announceLink, type LinkRules, rulesSchema } from "../links/announce-link.ts";
import { requireNoPrivateFilters } from "../links/link-notes.ts";
import { type LinkJob, runLinkJob } from "../links/run-link-job.ts";
import type { RunLinkOptions, RunLinkOutput } from "../links/types.ts";
import { readSettings } from "../programs/read-settings.ts";
import type { LinkAnnouncement } from "../verify/parse/announcement.ts";
import type { ConnectionContext } from "./context.ts";
import { type Job, toJobDraft } from "./drafts.ts";
import type { FrontEndLinkCalls, WithFrontEnd } from "./front-end.ts";
import type { ForProgram, ProgramName, WithTables, WithWarnings } from "./job-request.ts";
import { beginCall, getRunDefaults } from "./jobs.ts";
import { getLinkedRules, type LinkRequest, withJobFileNames } from "./link-request.ts";
import { linkOptionsSchema, linkSchema } from "./request-schema.ts";

/** The calls of a connection for a link that announces an election, a draw or another ready program. */
export type LinkCalls = {
  /**
   * Makes one link that shows a ready program's rules now, and its result later. It sends no transaction. Each call
   * makes a new link.
   *
   * @throws FatalError `INVALID_OPTIONS`, `USAGE_PROGRAM`, `USAGE_FILE`, `LINK_NAME_USED`, `DRAW_NAME_INVALID`,
   *   `DRAW_REGISTRY_MISSING`; `RELAY_PUBLISH_FAILED`
   */
  announceLink<Name extends ProgramName>(
    rules: ForProgram<LinkRules, Name>,
    options?: Pick<RunOptions, "signal">,
  ): Promise<AnnouncedLink>;
  /**
   * Runs a link's job with the announced rules, and shows its result on the link. A draw's list is locked first. A
   * repeated call with the same data continues the job, or returns its published result, and never pays again.
   *
   * @throws FatalError `INVALID_OPTIONS`, `LINK_INVALID`, `LINK_RULES_DIFFER`, `LINK_FULL`, `RUN_DECLINED`;
   *   RetryableError `LINK_NOT_FOUND`; what `runJob` throws.
   */
  runLink(request: LinkRequest, options?: RunLinkOptions): Promise<RunLinkOutput & WithWarnings & WithTables>;
};

type Request = Omit<WithFrontEnd<LinkRequest>, "link" | "shows">;

/** Binds the link workflows to a connection. */
export function createLinkCalls(context: ConnectionContext, getClient: () => JobClient): FrontEndLinkCalls & LinkCalls {
  return {
    async announceLink(rules, options = {}) {
      checkSchema("announceLink", rulesSchema, rules);
      await context.market.refresh?.(options.signal);

      const program = findProgram(rules.program, readSettings(rules));
      const settings = program && withJobFileNames(program, readSettings(rules));
      const link = await announceLink(getClient(), { ...rules, settings, app: context.market.network.app }, options);
      for (const warning of link.warnings) context.warn(warning);
      return link;
    },

    async runLink(given: Parameters<FrontEndLinkCalls["runLink"]>[0], options: RunLinkOptions = {}) {
      checkSchema("runLink", linkSchema, given, { second: linkOptionsSchema });
      checkSchema("runLink", linkOptionsSchema, options, { first: linkSchema });
      const { link, shows, ...request } = given;
      const { frontEnd } = request;

      const call = await beginCall(context, getClient, options);
      let tables: WithTables["tables"] = [];

      const load: LinkJob["load"] = async ({ announcement }, notes) => {
        if (frontEnd === undefined) requireData(request);
        if (frontEnd === undefined && request.table?.mapping === undefined) await requireNoPrivateFilters(notes);

        const job = applyLink(announcement, request);
        const { draft, tables: read } = await toJobDraft({ ...call, link: announcement }, job, "run");
        tables = read;

        const callHash = hashJobCall(call.client, frontEnd?.inputsHash, draft, frontEnd?.defaultTerms);
        return { ...draft, callHash, warn: call.warn };
      };

      const job = { link, shows, load, warn: call.warn };
      const output = await runLinkJob(call.client, job, { ...getRunDefaults(context), ...options });
      return withPlainJson({ ...output, warnings: call.warnings, tables });
    },
  };
}

/** A setting or table option of the request stays, so that the comparison with the link can say how it differs. */
function applyLink(announcement: LinkAnnouncement, request: Request): Job {
  const { program, settings, table, label, draw } = getLinkedRules(announcement);
  const { mapping = table.mapping, keepLines = table.keepLines, skipLines = table.skipLines } = request.table ?? {};

  return {
    ...request,
    program,
    settings: { ...settings, ...readSettings(request) },
    table: { ...request.table, mapping, keepLines, skipLines },
    label: request.label ?? label,
    draw: draw && { ...request.frontEnd?.draw, ...draw },
  };
}

function requireData({ data = [], files = {}, stdin, origins = [] }: Request): void {
  if (data.length + Object.keys(files).length + origins.length > 0 || stdin !== undefined) return;
  throw new FatalError("USAGE_PROGRAM", "A link has the rules, but no data. Add data or files.");
}
