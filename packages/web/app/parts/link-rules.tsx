import { visibleText } from "@quorate/core/internal";
import { type LinkAnnouncement, listAnnouncedSettings, listTableRules } from "@quorate/sdk/internal/links";
import type { ReactNode } from "react";
import { Disclosure, Facts } from "../ui/index.ts";
import styles from "./link-rules.module.css";
import { listChoices, settingTitle } from "./program-words.ts";

/** Readers look for these, even where the organizer left them as they are. */
const MAIN_SETTINGS: readonly string[] = ["seats", "method"];

/** Everything that a link fixes. */
export function LinkRules({ announcement }: { readonly announcement: LinkAnnouncement }): ReactNode {
  const { program, requester } = announcement;
  const settings = listAnnouncedSettings(announcement);
  const main = settings.filter(({ name, isDefault }) => !isDefault || MAIN_SETTINGS.includes(name));

  const toRow = ({ name, value }: (typeof settings)[number]): readonly [string, string] => {
    const [, label] = Object.entries(listChoices(program.name, name) ?? {}).find(([id]) => id === value) ?? [];
    return [settingTitle(program.name, name), label ?? visibleText(value)];
  };
  const others = [
    ...settings.filter((setting) => !main.includes(setting)).map(toRow),
    ...listTableRules(announcement).map(({ label, text }) => [label, text] as const),
  ];

  return (
    <div className={`stack ${styles.rules}`}>
      <Facts
        rows={[
          ["Organizer's account", <code key="account">{requester}</code>],
          ...main.map(toRow),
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
