import { existsSync } from "node:fs";
import { FatalError, isQuorateError, shellWord } from "@quorate/core/internal";
import { drawTieOrder, findProgram, type Program, settingsOf, takesCandidates } from "@quorate/programs/internal";
import { parseTableMapping } from "@quorate/sdk/internal";
import { findApp } from "@quorate/sdk/internal/checks";
import {
  announce,
  encodeLinkFile,
  formatLink,
  getKeptUntil,
  type LinkAnnouncement,
  type LinkClient,
  type LinkSource,
  type OpenedLink,
  openLink,
  uploadLink,
} from "@quorate/sdk/internal/links";
import encodeQR from "qr";
import type { Context } from "../../framework/context.ts";
import { readJsonFile } from "../../input/json-file.ts";
import { parseTableOptions, type TableOptions } from "../../input/table-options.ts";
import { loadPackage } from "../../package/load-package.ts";
import { SHARED, safeWriteFile } from "../../state/atomic-write.ts";
import { withoutData } from "../request/rules.ts";
import { requireWritableFile } from "../result/save-result.ts";
import { describeKeptUntil, describeRules, toRulesJson } from "./describe-link.ts";
import { getLinkClient } from "./link-client.ts";
import { getPrivateMappingPath } from "./link-notes.ts";
import { findLinkSource } from "./link-source.ts";

type RuleOptions = TableOptions & { readonly set?: readonly string[]; readonly mapping?: string };
type AnnounceOptions = RuleOptions & { readonly out?: string };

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
  const program = findProgram(subject, settingsOf(options.set ?? []));
  if (program === undefined)
    throw usage(`${subject} is neither a built-in ready program nor a link. For custom code, see quorate job rules.`);
  if (name === undefined) throw usage('Add a name for it, as in: quorate job announce draw "May raffle"');
  if (program.name === "stv" && !takesCandidates(program))
    throw usage(
      'An announced count needs its candidates, so that no ballot can stop it: stv --set "candidates=Ada;Bo"',
    );

  const table = readTableRules(options);
  const settings = await readSettings(context, program, options);
  const links = await getLinkClient(context);
  const opened = await announce(links, { program, settings, ...table, requester: context.address(), name }, { signal });

  if (Object.values(table.mapping?.where ?? {}).some((filter) => filter.public === false)) {
    safeWriteFile(getPrivateMappingPath(home, opened.link), `${JSON.stringify(table.mapping, null, 2)}\n`);
    output.warn("The link leaves out your private filters. To run its job on another machine, add your --mapping.");
  }
  const warning = findMappingWarning(program, table);
  if (warning !== undefined) output.warn(warning);

  saveFile(opened, options);
  await showLink(context, links, opened, options);
}

function findMappingWarning(program: Program, { mapping }: Pick<LinkAnnouncement, "mapping">): string | undefined {
  if (mapping !== undefined) {
    const weights = mapping.columns.ballots || mapping.columns.tickets;
    if (!weights || mapping.decimal !== undefined) return undefined;
    return (
      `The mapping states no decimal mark. If ${JSON.stringify(weights)} has only numbers like 1,250 or 1.250, the ` +
      "verdict will be amber. To avoid that, announce again with --decimal , or --decimal . and publish that link."
    );
  }

  if (takesCandidates(program))
    return (
      "Without --mapping, only a BLT file, or a table with no other headings than 1, 2, 3 and so on, gets a green " +
      "verdict. Nothing then settles second votes: every row counts. For a form's export, announce again with --mapping."
    );
  if (program.columns.length === 0) return undefined;
  return (
    `Without --mapping, your table needs exactly the columns in quorate program show ${program.name}@${program.version}. ` +
    "Otherwise readers are warned that its columns were guessed."
  );
}

async function renewLink(context: Context, source: LinkSource, options: AnnounceOptions): Promise<void> {
  const { output, signal } = context;
  const links = await getLinkClient(context);
  const opened = await openLink(links, source, { signal });

  const missing = opened.results.filter(({ state }) => state === "missing").length;
  if (missing > 0) output.warn(`Results that neither the servers nor you have: ${missing}. Ask for a newer file.`);

  // The file matters most when the servers refuse the link.
  saveFile(opened, options);
  await uploadLink(links.relays, opened, { signal });
  await showLink(context, links, opened, options);
}

/** The settings as a job will have them, with an order for ties if the organizer gave none. */
async function readSettings(
  { home, output }: Context,
  program: Program,
  { set = [] }: RuleOptions,
): Promise<LinkAnnouncement["settings"]> {
  const { candidates = "", ties = "" } = settingsOf(set);
  const drawsTies = takesCandidates(program) && ties.trim() === "";
  const all = drawsTies ? [...set, `ties=${drawTieOrder(candidates)}`] : set;

  const pkg = await loadPackage(`${program.name}@${program.version}`, withoutData(program, { set: all }), home, true);
  if (drawsTies) output.step("drew the order for ties by lot");
  for (const note of pkg.notes ?? []) output.warn(note);

  const isPlaceholder = (name: string): boolean =>
    pkg.isRehearsal === true && program.options.some((option) => option.name === name && option.comesLater);
  return Object.fromEntries(Object.entries(settingsOf(pkg.manifest.args)).filter(([name]) => !isPlaceholder(name)));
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

function saveFile(opened: OpenedLink, { out }: AnnounceOptions): void {
  if (out !== undefined) safeWriteFile(out, encodeLinkFile(opened), SHARED);
}

async function showLink(
  context: Context,
  links: LinkClient,
  opened: OpenedLink,
  { out }: AnnounceOptions,
): Promise<void> {
  const { output, signal } = context;
  const { announcement, results } = opened;
  const [app, keptUntil] = await Promise.all([
    chooseApp(context, links),
    getKeptUntil(links.relays, opened, { signal }),
  ]);
  const link = formatLink(app, opened.link);

  const next = context.next(`job run ${shellWord(link)} --data FILE`);
  output.result({ link, announcement: toRulesJson(announcement), results: results.length, keptUntil, file: out }, [
    ...describeRules(announcement),
    encodeQR(link, "ascii"),
    link,
    "",
    describeKeptUntil(keptUntil),
    ...(out === undefined ? [] : [`Its file is ${out}. It shows as much as the link does, and can put it back.`]),
    ...(results.length > 0 || !isOrganizer(context, announcement)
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
