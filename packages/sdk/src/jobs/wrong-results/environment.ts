// What Ruby, Lua and SQLite can't do in the sandbox, and don't refuse either.
import { ownFiles } from "@quorate/core/internal";
import type { Script } from "./script.ts";
import type { Fault, Suspect } from "./types.ts";

const UTC = /^(:?(Etc\/)?(UTC|GMT)0?)?$/;
const OWN_ZONE = /\b(?:ENV|environ)\[["']TZ["']\]\s*=(?!=)\s*(?:["']([^"']*)["'])?/g;
const OTHER_LOCALE = /\bos\.setlocale\s*\(?\s*["'](?!(C|POSIX)["'.])\w/;

/** Finds a time zone or a locale that the script asks for, and that has no effect. */
export function findLocaleFault({ pkg, spell }: Suspect, { language, code }: Script): Fault | undefined {
  const ownZones = Array.from(code.matchAll(OWN_ZONE), ([, zone = "computed"]) => zone);
  const hasZone = [pkg.manifest.env.TZ ?? "", ...ownZones].some((zone) => !UTC.test(zone));

  const hasSqlite = language === "sqlite" || (language === "python" && /\bsqlite3\b/.test(code));
  if (hasZone && hasSqlite && /["'](localtime|utc)\\?["']/.test(code)) {
    const fix = language === "python" ? "Convert times with zoneinfo" : "Add the offset yourself, as in '+2 hours'";
    return { cause: "locale", message: `SQLite ignores TZ here, so its local time is UTC. ${fix}.` };
  }

  const usesTimes =
    (language === "ruby" && /\b(Time|DateTime)\b|\.to_time\b/.test(code)) ||
    (language === "lua" && /\bos\.(date|time)\b/.test(code));
  if (hasZone && usesTimes) {
    return {
      cause: "locale",
      message:
        "Only Python and JavaScript follow TZ here, so this script's local time is UTC. " +
        `Leave out TZ, and pass the offset with ${spell("args")}.`,
    };
  }

  if (language !== "lua" || !OTHER_LOCALE.test(code)) return undefined;
  return {
    cause: "locale",
    message: "os.setlocale reports success here, but changes nothing. Remove it, and format and sort in the script.",
  };
}

/**
 * Finds a folder of the script that is special, because its working directory is `/`. A run can't tell `tmp/a` from
 * `/tmp/a`, so the script also has to name the relative path.
 */
export function findFolderFault({ pkg, result, spell }: Suspect, { language, code }: Script): Fault | undefined {
  // Their launchers give them ordinary folders.
  if (language === "python" || language === "javascript") return undefined;

  const { observed = [] } = result;
  const names = (folder: string): boolean => new RegExp(`["'](\\./)?${folder}["'/]`).test(code);
  const toFault = (message: string): Fault => ({ cause: "folder", message });

  if (observed.includes("dataAlias") && names("data"))
    return toFault(
      "The script uses a folder named data that isn't sent, so that is another name for the folder with all your " +
        `files. Send it with ${spell("data", "data")}, or give it another name.`,
    );
  if (observed.includes("scratchFiles") && names("tmp"))
    return toFault(
      "The script leaves files in tmp, and they don't come back. " +
        "To keep them, give the folder another name. If you don't need them, write /tmp.",
    );
  if (observed.includes("parentFolder") && names("\\.\\."))
    return toFault(
      "The script looks above its working directory, where providers have nothing. Leave out the ../ in its paths.",
    );
  if (language === "ruby" && names("usr") && ownFiles(pkg).some((name) => name.startsWith("usr/")))
    return toFault("Ruby's library hides your folder usr, so the script doesn't find its files. Give it another name.");
  return undefined;
}
