import { FatalError, toDenseLinkPart, utf8 } from "@quorate/core/internal";
import type { Program } from "@quorate/programs";
import type { LinkClient } from "@quorate/sdk/internal/links";
import { blocksFromFiles } from "../../data/links.ts";
import { readShared } from "../../lib/share.ts";
import { stories } from "../../parts/story.ts";
import { type DraftFile, emptyDraft, noFiles, once, type RequestDraft } from "./draft.ts";
import type { Draft } from "./draft-store.ts";
import { getExampleSettings } from "./fixed-list.ts";
import { getDefaultLimits } from "./limits.ts";
import type { StoredDraft } from "./use-draft.ts";

/**
 * Puts a ready program into the form and keeps the data.
 *
 * @param published - Signed file of one that somebody else published.
 * @throws FatalError `LINK_INVALID` when there is none of this name.
 */
export async function chooseProgram(
  { latest, change, changeFiles }: StoredDraft,
  name: string | undefined,
  published?: string,
): Promise<void> {
  const next = await readyForm(name, published);
  const { draft, files } = latest();
  changeFiles({ program: next.files.program, data: files.data.slice(0, 1) });
  change({ ...next.draft, terms: draft.terms, companies: draft.companies });
}

/** Moves the form to the version of its ready program that its settings choose, and keeps everything else. */
export async function chooseVersion(stored: StoredDraft, name: string): Promise<void> {
  const { latest, change, changeFiles } = stored;
  const { args } = latest().draft;
  const next = await readyForm(name, undefined, args);

  // The form may have changed while the program loaded.
  const { draft, files } = latest();
  if (!draft.example?.startsWith(`${name}@`)) return;
  if (draft.args !== args) return await chooseVersion(stored, name);

  changeFiles({ ...files, program: next.files.program });
  change({ example: next.draft.example });
}

/** A form with a ready program. */
async function readyForm(
  name: string | undefined,
  published: string | undefined,
  args = "",
): Promise<Draft & { readonly program: Program }> {
  const { findProgram, settingsOf } = await import("@quorate/programs/internal");
  const program =
    published === undefined
      ? findProgram(name ?? "", settingsOf(args.split("\n")))
      : await import("./published-program.ts").then(({ readProgram }) => readProgram(published));
  if (program === undefined)
    throw new FatalError("LINK_INVALID", `There is no program called ${name}. Choose one below.`);
  const file: DraftFile = { name: `${program.name}.js`, bytes: utf8(await program.source()) };
  return {
    program,
    draft: {
      ...emptyDraft,
      source: "ready",
      example: `${program.name}@${program.version}`,
      published,
      limits: getDefaultLimits(file.name),
      columns: {},
      ...once,
    },
    files: { ...noFiles, program: file },
  };
}

/** A form that runs the job of an announcement's link. */
export async function openLinkForm(client: LinkClient, part: string): Promise<Draft> {
  const [{ encodeLinkFile, openLink, parseLink }, { bindLink }] = await Promise.all([
    import("@quorate/sdk/internal/links"),
    import("./link/bind-link.ts"),
  ]);
  const link = parseLink(part);
  const opened = await openLink(client, { ...link, blocks: blocksFromFiles.get(link.hash) });

  const { name, version } = opened.announcement.program;
  const { draft, files } = await readyForm(`${name}@${version}`, undefined);
  const file = encodeLinkFile({ ...opened, results: [] });
  return { draft: { ...draft, ...bindLink({ ...opened, file }) }, files };
}

/** A program in a link: what somebody wrote, without any data. */
type SharedProgram = { readonly name: string; readonly text: string; readonly args: string };

/** In characters. */
const MAX_LINK_LENGTH = 8_000;

/** The query of a link to the form's program. Undefined if it would be too long. */
export function createLink(
  draft: Pick<RequestDraft, "source" | "example" | "published" | "args">,
  program: DraftFile | undefined,
): string | undefined {
  if (program === undefined) return undefined;
  // A count's version decides which settings it has.
  const { example = "" } = draft;
  const [name = ""] = example.startsWith("stv@") ? [example] : example.split("@");
  if (draft.source === "ready" && draft.published === undefined)
    return String(new URLSearchParams({ program: name, ...(draft.args !== "" && { settings: draft.args }) }));
  if (program.name.endsWith(".wasm")) return undefined;
  const shared: SharedProgram = {
    name: program.name,
    text: new TextDecoder().decode(program.bytes),
    args: draft.args,
  };
  const part = toDenseLinkPart(shared);
  return part.length > MAX_LINK_LENGTH ? undefined : `code=${part}`;
}

/**
 * The form that a link asks for.
 *
 * @returns Undefined where the address asks for none.
 * @throws FatalError for a link that can't be read.
 */
export async function parseLink(query: URLSearchParams): Promise<Draft | undefined> {
  const [name, code] = [query.get("program"), query.get("code")];
  if (code !== null) {
    const { name: file, text, args } = (readShared(code, "a link to a program") ?? {}) as SharedProgram;
    if (![file, text, args].every((part) => typeof part === "string"))
      throw new FatalError("LINK_INVALID", "This link has no program in it.");
    return {
      draft: { ...emptyDraft, source: "editor", args, limits: getDefaultLimits(file), label: "" },
      files: { ...noFiles, program: { name: file, bytes: utf8(text) } },
    };
  }
  if (name === null) return undefined;
  const args = query.get("settings") ?? "";
  // Up to 0.6.0, a link to a count of version 1.1 had only its name.
  const isEarlierCount = name === "stv" && args !== "" && !/^candidates=/m.test(args);
  const { program, ...form } = await readyForm(isEarlierCount ? "stv@1.1" : name, undefined, args);
  // A link never brings the number that decides a draw.
  const settings = args
    .split("\n")
    .filter((line) => program.options.some((option) => !option.comesLater && line.startsWith(`${option.name}=`)));
  const story = stories.find((each) => each.program === name);
  if (query.get("example") !== "yes" || story === undefined)
    return { ...form, draft: { ...form.draft, args: settings.join("\n") } };
  const bytes = utf8(story.table);
  return {
    draft: {
      ...form.draft,
      ...(program.options.some(({ comesLater }) => comesLater) && getExampleSettings(program, story.settings, bytes)),
      label: story.label,
    },
    files: { ...form.files, data: [{ name: story.file, bytes }] },
  };
}
