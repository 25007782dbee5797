import type { Program } from "@quorate/programs";
import type { ReactNode } from "react";
import { listChoices, settingTitle } from "../../parts/program-words.ts";
import { Select, TextField } from "../../ui/index.ts";
import type { Ready } from "./use-ready.ts";

/** One setting of a ready program. */
export function SettingField({
  ready: { program, author, settings, isFixed },
  option: { name, about, otherwise },
  onChange,
}: {
  readonly ready: Ready;
  readonly option: Program["options"][number];
  readonly onChange: (value: string) => void;
}): ReactNode {
  const value = settings[name] ?? "";
  const field = { label: settingTitle(program.name, name), isDisabled: isFixed, onChange };

  const choices = author === undefined ? listChoices(program.name, name) : undefined;
  const options = Object.entries(choices ?? {}).map(([id, label]) => ({ id, label }));
  // A link can bring any other value, which has to stay visible.
  const chosen = options.find(({ id }) => value === "" || id === value);
  if (chosen !== undefined) return <Select {...field} value={chosen.id} options={options} />;

  const isRequired = otherwise === undefined || (program.name === "stv" && name === "seats");
  const hint = isRequired ? about : `${about} If you leave it out: ${otherwise}.`;
  return <TextField {...field} value={value} hint={hint} inputMode={name === "seats" ? "numeric" : "text"} />;
}
