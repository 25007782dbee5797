// Plans and applies the restore of a backup.
import { openSection } from "@quorate/sdk/internal";
import type { Hex } from "viem";
import { openTexts, type Records, readSection } from "./backup.ts";
import { exclusively, notify, SECTIONS, type Section, store } from "./db.ts";
import { findRule, isValidRecord } from "./restore-rules.ts";
import { BURNER_SETTING, keptBurnerSetting } from "./test-wallets.ts";
import { skipUnreadable } from "./value-records.ts";
import { decodeValue } from "./value-text.ts";

/** One record of a backup. */
export type Entry = { readonly section: Section; readonly name: string; readonly text: string };

/** What a backup would change here. */
export type RestorePlan = {
  /** Records that are missing here, or that add to a list. */
  readonly add: readonly Entry[];
  /** Records that may replace those here, if the user chooses that. They can be in `add` too. */
  readonly differs: readonly Entry[];
  /** Records for which this browser keeps its own. */
  readonly kept: readonly Entry[];
  readonly damaged: readonly Entry[];
};

/** What a record would become. Undefined where it stays as it is. */
type Outcomes = { readonly add?: string | undefined; readonly replace?: string | undefined };

/** Compares a backup with the stored records. */
export async function planRestore(backup: Records): Promise<RestorePlan> {
  const plan = { add: [] as Entry[], differs: [] as Entry[], kept: [] as Entry[], damaged: [] as Entry[] };

  const compare = async (entry: Entry): Promise<Outcomes | undefined> => {
    if (!isValidRecord(entry.section, entry.name, entry.text)) return undefined;
    return (await isOtherFormsFiles(entry, backup)) ? {} : findOutcomes(entry);
  };
  const compared = await Promise.all(listEntries(backup).map(async (entry) => [entry, await compare(entry)] as const));

  for (const [entry, outcomes] of compared) {
    if (outcomes === undefined) plan.damaged.push(entry);
    else if (outcomes.add === undefined && outcomes.replace === undefined) plan.kept.push(entry);
    if (outcomes?.add !== undefined) plan.add.push(entry);
    if (outcomes?.replace !== undefined) plan.differs.push(entry);
  }
  return plan;
}

/**
 * Writes a plan's entries, in an order in which it can be interrupted. Each is compared again, since a tab may have
 * changed it meanwhile.
 *
 * @throws FatalError `STORAGE_UNAVAILABLE`.
 */
export async function restoreEntries(entries: readonly Entry[], mode: keyof Outcomes): Promise<void> {
  for (const entry of entries) {
    const { section, name } = entry;
    const write = async (): Promise<void> => {
      const text = (await findOutcomes(entry))[mode];
      if (text === undefined) return;
      await openTexts(section).put(name, text);
      notify(section, name);
    };
    await (findRule(section, name).merge === undefined ? write() : exclusively(name, write));
  }
}

/** The stored jobs, queries and consents that can't be read. */
export async function listDamaged(): Promise<readonly Omit<Entry, "text">[]> {
  const damaged: Omit<Entry, "text">[] = [];
  for (const section of ["jobs", "queries", "subjects"] as const) {
    const names = await openSection(store, section).keys("");
    const texts = await readSection(section);
    for (const name of names) if (!isValidRecord(section, name, texts[name])) damaged.push({ section, name });
  }
  return damaged;
}

/** Keys come before the runs that need them, and lists after what they list. */
function listEntries(backup: Records): Entry[] {
  const entries = SECTIONS.flatMap((section) =>
    Object.entries(backup[section]).map(([name, text]) => ({ section, name, text })),
  );

  const wallet = backup.settings[BURNER_SETTING];
  if (isValidRecord("settings", BURNER_SETTING, wallet))
    entries.unshift({ section: "settings", name: keptBurnerSetting(decodeValue(wallet) as Hex), text: wallet });

  const isList = ({ section, name }: Entry): boolean => findRule(section, name).merge !== undefined;
  return [...entries.filter((entry) => !isList(entry)), ...entries.filter(isList)];
}

async function findOutcomes({ section, name, text }: Entry): Promise<Outcomes> {
  const here = await openTexts(section)
    .get(name)
    .catch((error: unknown) => skipUnreadable(error) ?? null);
  if (here === undefined) return { add: text };
  if (here === text) return {};
  // A damaged record only goes if the user says so, and a list that may still hold a key never does.
  if (!isValidRecord(section, name, here)) return here === null || section !== "settings" ? { replace: text } : {};

  const { merge, replace } = findRule(section, name);
  const merged = merge?.(here, text) ?? here;
  const replaced = replace?.(merged, text) ?? merged;
  const ifChanged = (next: string, before: string): string | undefined =>
    next !== before && isValidRecord(section, name, next) ? next : undefined;
  return { add: ifChanged(merged, here), replace: ifChanged(replaced, merged) };
}

/** Whether these files would end up in another form than their own. */
async function isOtherFormsFiles({ section, name }: Entry, { drafts }: Records): Promise<boolean> {
  if (section !== "drafts" || !name.endsWith("/files")) return false;

  const form = name.slice(0, -"/files".length);
  const here = await openTexts(section).get(form).catch(skipUnreadable);
  return here !== undefined && here !== drafts[form];
}
