import { visibleText } from "@quorate/core/internal";
import { type LinkAnnouncement, listAnnouncedSettings, listTableRules } from "@quorate/sdk/internal/links";
import type { ReactNode } from "react";
import { Disclosure, Facts } from "../ui/index.ts";
import styles from "./link-rules.module.css";
import { listChoices, settingTitle } from "./program-words.ts";

/** Readers look for these, even where the organizer left them as they are. */
const MAIN_SETTINGS: readonly string[] = ["seats", "method"];
/** These decide a count as much as its settings do. */
const MAIN_TABLE_RULES: readonly string[] = [
  "tableTies",
  "tableRanking",
  "tableVoters",
  "tableExempt",
  "tableSpellings",
];
/** The build doesn't translate a default that is one lowercase word. */
const DEFAULTS: ReadonlyMap<string, string> = new Map([
  ["nobody", "Nobody"],
  ["none", "None"],
]);

/** Everything that a link fixes. */
export function LinkRules({ announcement }: { readonly announcement: LinkAnnouncement }): ReactNode {
  const { program, requester } = announcement;
  const settings = listAnnouncedSettings(announcement);
  const main = settings.filter(({ name, isDefault }) => !isDefault || MAIN_SETTINGS.includes(name));

  const toRow = ({ name, value, isDefault }: (typeof settings)[number]): readonly [string, string] => {
    const [, label] = Object.entries(listChoices(program.name, name) ?? {}).find(([id]) => id === value) ?? [];
    const text = label ?? (isDefault ? DEFAULTS.get(value) : undefined) ?? visibleText(value);
    return [settingTitle(program.name, name), text];
  };
  const listTableRows = (isMain: boolean): readonly (readonly [string, string])[] =>
    listTableRules(announcement)
      .filter(({ id }) => MAIN_TABLE_RULES.includes(id) === isMain)
      .map(({ label, text }) => [label, text]);
  const others = [...settings.filter((setting) => !main.includes(setting)).map(toRow), ...listTableRows(false)];

  return (
    <div className={`stack ${styles.rules}`}>
      <Facts
        rows={[
          ["Organizer's account", <code key="account">{requester}</code>],
          ...main.map(toRow),
          ...listTableRows(true),
          ["Program", `${program.title} ${program.version}`],
        ]}
      />
      <Disclosure title="All other rules">
        <div className="stack">
          <p className="soft small">{program.about}</p>
          <Facts rows={others} />
        </div>
      </Disclosure>
    </div>
  );
}
