import { existsSync } from "node:fs";
import { FatalError, isQuorateError, shellWord } from "@quorate/core/internal";
import { findProgram, takesCandidates } from "@quorate/programs/internal";
import { parseTableMapping } from "@quorate/sdk/internal";
import { findApp } from "@quorate/sdk/internal/checks";
import {
  type AnnouncedLink,
  announceLink,
  encodeLinkFile,
  formatLink,
  getKeptUntil,
  hasPrivateFilters,
  type LinkAnnouncement,
  type LinkClient,
  type LinkSource,
  openLink,
  parseLink,
  uploadLink,
} from "@quorate/sdk/internal/links";
import { withJobFileNames } from "@quorate/sdk/internal/node";
import encodeQR from "qr";
import type { Context } from "../../framework/context.ts";
import { readJsonFile } from "../../input/json-file.ts";
import { parseTableOptions, type TableOptions } from "../../input/table-options.ts";
import { parseSettings } from "../../package/load-package.ts";
import { SHARED, safeWriteFile } from "../../state/atomic-write.ts";
import { requireWritableFile } from "../result/save-result.ts";
import { openRunStore } from "../store/job-stores.ts";
import { describeKeptUntil, describeRules, toRulesJson } from "./describe-link.ts";
import { getLinkClient } from "./link-client.ts";
import { getPrivateMappingPath } from "./link-folder.ts";
import { findLinkSource } from "./link-source.ts";

type RuleOptions = TableOptions & { readonly set?: readonly string[]; readonly mapping?: string };
type AnnounceOptions = RuleOptions & { readonly out?: string };
type ShownLink = Pick<AnnouncedLink, "url" | "announcement" | "keptUntil"> & { readonly results: number };

/** `quorate job announce`: makes a new link, or gives an existing one to the servers again. */
export async function announceJob(
  context: Context,
  subject: string,
  name: string | undefined,
  options: AnnounceOptions,
): Promise<void> {
  const source = await findLinkSource(subject);
  const savedBlocks = await readSavedBlocks(options, source);
  if (source === undefined) return await createLink(context, subject, name, options);

  const hasRules = (name ?? options.set ?? options.mapping) !== undefined;
  if (hasRules || Object.keys(parseTableOptions(options)).length > 0)
    throw usage("A link's name and rules can't be changed. Leave them out, or announce a new link.");
  await renewLink(context, { ...source, blocks: [...(source.blocks ?? []), ...savedBlocks] }, options);
}

/** The file at `--out` may have the only copy of a result, or of another link's key. */
async function readSavedBlocks(
  { out }: AnnounceOptions,
  source: LinkSource | undefined,
): Promise<readonly Uint8Array[]> {
  if (out === undefined) return [];
  requireWritableFile(out);
  if (!existsSync(out)) return [];

  const saved = await findLinkSource(out);
  if (saved !== undefined && saved.hash === source?.hash) return saved.blocks ?? [];
  throw new FatalError("FILE_EXISTS", `${out} already exists, and isn't this link's file. Choose another name.`);
}

async function createLink(
  context: Context,
  subject: string,
  name: string | undefined,
  options: AnnounceOptions,
): Promise<void> {
  const { home, output, signal } = context;
  const typed = parseSettings(options.set);
  const program = findProgram(subject, typed);
  if (program === undefined)
    throw usage(`${subject} is neither a built-in ready program nor a link. For custom code, see quorate job rules.`);
  if (name === undefined) throw usage('Add a name for it, as in: quorate job announce draw "May raffle"');
  if (program.name === "stv" && !(takesCandidates(program) && typed.candidates?.trim()))
    throw usage(
      'An announced count needs its candidates, so that no ballot can stop it: stv --set "candidates=Ada;Bo"',
    );

  const table = readTableRules(options);
  const rules = { program: subject, name, settings: withJobFileNames(program, typed), ...table };
  const links = await getLinkClient(context);
  const organizer = { requester: context.address(), app: await chooseApp(context, links) };
  const client = { ...links, runStore: await openRunStore(context) };
  const announced = await announceLink(client, { ...rules, ...organizer }, { signal });

  if (hasPrivateFilters(table.mapping)) {
    safeWriteFile(getPrivateMappingPath(home, parseLink(announced.url)), `${JSON.stringify(table.mapping, null, 2)}\n`);
    output.warn("The link leaves out your private filters. To run its job on another machine, add your --mapping.");
  }
  if (takesCandidates(program) && !typed.ties?.trim()) output.step("drew the order for ties by lot");
  for (const warning of announced.warnings) output.warn(warning);

  saveFile(announced.file, options);
  showLink(context, { ...announced, results: 0 }, options);
}

async function renewLink(context: Context, source: LinkSource, options: AnnounceOptions): Promise<void> {
  const { output, signal } = context;
  const links = await getLinkClient(context);
  const opened = await openLink(links, source, { signal });

  const missing = opened.results.filter(({ state }) => state === "missing").length;
  if (missing > 0) output.warn(`Results that neither the servers nor you have: ${missing}. Ask for a newer file.`);

  // The file matters most when the servers refuse the link.
  saveFile(encodeLinkFile(opened), options);
  await uploadLink(links.relays, opened, { signal });

  const [app, keptUntil] = await Promise.all([
    chooseApp(context, links),
    getKeptUntil(links.relays, opened, { signal }),
  ]);
  const { link, announcement, results } = opened;
  showLink(context, { url: formatLink(app, link), announcement, keptUntil, results: results.length }, options);
}

/** A link has a table's format only as part of its mapping. */
function readTableRules(options: RuleOptions): Pick<LinkAnnouncement, "mapping" | "keepLines" | "skipLines"> {
  const { keepLines, skipLines, ...format } = parseTableOptions(options);
  if (options.mapping !== undefined) {
    const mapping = parseTableMapping({ ...readJsonFile(options.mapping, "mapping", parseTableMapping), ...format });
    return { mapping, keepLines, skipLines };
  }

  if (Object.keys(format).length === 0) return { keepLines, skipLines };
  throw usage("To announce a table's format, add --mapping. In a terminal, job preview saves one for a sample table.");
}

function saveFile(file: string, { out }: AnnounceOptions): void {
  if (out !== undefined) safeWriteFile(out, file, SHARED);
}

function showLink(context: Context, shown: ShownLink, { out }: AnnounceOptions): void {
  const { output } = context;
  const { url: link, announcement, results, keptUntil } = shown;

  const next = context.next(`job run ${shellWord(link)} --data FILE`);
  output.result({ link, announcement: toRulesJson(announcement), results, keptUntil, file: out }, [
    ...describeRules(announcement),
    encodeQR(link, "ascii"),
    link,
    "",
    describeKeptUntil(keptUntil),
    ...(out === undefined ? [] : [`Its file is ${out}. It shows as much as the link does, and can put it back.`]),
    ...(results > 0 || !isOrganizer(context, announcement)
      ? []
      : ["Publish the link before you collect entries or votes. Afterward, run:", `  ${next}`]),
  ]);
}

/** A member who puts a link back may have no account. */
function isOrganizer(context: Context, { requester }: LinkAnnouncement): boolean {
  try {
    return context.address().toLowerCase() === requester.toLowerCase();
  } catch (error) {
    if (isQuorateError(error, "CONFIG_NO_ACCOUNT") || isQuorateError(error, "CONFIG_UNKNOWN_ACCOUNT")) return false;
    throw error;
  }
}

async function chooseApp(context: Context, { relays }: LinkClient): Promise<string> {
  try {
    return await findApp({ network: context.network().network, relays }, context.signal);
  } catch (error) {
    if (!isQuorateError(error, "APP_NOT_FOUND")) throw error;

    const setApp = context.next(`network add ${context.network().name} --app URL`);
    context.output.warn(`No server has the web app, so only quorate check can open this link. Name an app: ${setApp}`);
    return `${relays.urls[0]}/`;
  }
}

function usage(message: string): FatalError {
  return new FatalError("USAGE_PROGRAM", message);
}
