import { useEffect, useSyncExternalStore } from "react";
import { useSetting } from "../data/settings.ts";

/** The visitor's theme setting. */
export type ThemeChoice = "system" | "light" | "dark";

const dark = matchMedia("(prefers-color-scheme: dark)");

function subscribe(listener: () => void): () => void {
  dark.addEventListener("change", listener);
  return () => dark.removeEventListener("change", listener);
}

/** Applies the theme to the document. It follows the system until the visitor picks one. */
export function useTheme(): {
  readonly choice: ThemeChoice;
  readonly isDark: boolean;
  readonly choose: (choice: ThemeChoice) => void;
} {
  const setting = useSetting<ThemeChoice>("theme");
  const isSystemDark = useSyncExternalStore(subscribe, () => dark.matches);
  const choice = setting.value ?? "system";
  const isDark = choice === "dark" || (choice === "system" && isSystemDark);
  useEffect(() => {
    document.documentElement.dataset.theme = isDark ? "dark" : "light";
  }, [isDark]);
  return { choice, isDark, choose: (next) => void setting.write(next) };
}
